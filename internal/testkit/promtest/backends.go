package promtest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// VictoriaMetrics runs Debian's single server with its default limits until the test ends, and
// returns its URL once it has the series, which must lie in the past.
func VictoriaMetrics(t T, series ...Series) string {
	t.Helper()
	address := freeAddress(t)
	s := &Server{URL: "http://" + address}
	ready := probe{url: s.URL + "/health", want: "OK"}
	daemon(t, ready, program(t, "victoria-metrics", "victoria-metrics"), "-httpListenAddr="+address, "-storageDataPath=data", "-retentionPeriod=1200")
	s.Load(t, series...)
	if !(probe{url: s.URL + "/internal/force_flush"}).passes() {
		t.Fatalf("VictoriaMetrics did not flush its samples")
	}
	return s.URL
}

// Thanos runs Thanos Query until the test ends, and returns its URL. It reads from a Prometheus
// with a sidecar for each list of series, and merges them by two external labels, of which only
// one has a usual name. Each list must start with its oldest sample.
func Thanos(t T, replicas ...[]Series) string {
	t.Helper()
	thanos := program(t, "thanos", "thanos")
	address := freeAddress(t)
	args := []string{"query", "--http-address=" + address, "--grpc-address=127.0.0.1:0", "--query.replica-label=replica", "--query.replica-label=ha_member"}
	for i, series := range replicas {
		s := start(t, "prometheus", fmt.Sprintf("global: {external_labels: {replica: r%d, ha_member: m%d}}\n", i, i), nil)
		s.Load(t, series...) // A sidecar starts by reading the time of the oldest sample.
		web := freeAddress(t)
		store := freeAddress(t)
		ready := probe{url: "http://" + web + "/-/ready", want: "OK"}
		daemon(t, ready, thanos, "sidecar", "--prometheus.url="+s.URL, "--prometheus.get_config_interval=1s", "--http-address="+web, "--grpc-address="+store)
		args = append(args, "--endpoint="+store)
	}
	daemon(t, probe{url: "http://" + address + "/api/v1/stores", want: `"lastError":null`, times: len(replicas)}, thanos, args...)
	return "http://" + address
}

// A probe passes if the response has the status 200, and a text at least so many times.
type probe struct {
	url, want string
	times     int
}

func (p probe) passes() bool {
	response, err := (&http.Client{Timeout: time.Minute}).Get(p.url)
	if err != nil {
		return false
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return err == nil && response.StatusCode == http.StatusOK && strings.Count(string(body), p.want) >= max(p.times, 1)
}

// daemon runs a program until the test ends, and returns when it is ready.
func daemon(t T, ready probe, path string, args ...string) {
	t.Helper()
	cmd := exec.Command(path, args...)
	cmd.Dir = t.TempDir()
	log, err := os.Create(filepath.Join(cmd.Dir, "log"))
	must(t, err)
	defer func() { _ = log.Close() }()
	cmd.Stderr = log
	must(t, cmd.Start())
	exited := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(exited)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-exited
	})
	defer time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	for !ready.passes() {
		select {
		case <-exited:
			text, _ := os.ReadFile(log.Name())
			t.Fatalf("%s did not become ready:\n%s", cmd, text)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// freeAddress is for programs that do not report the port which they chose.
func freeAddress(t T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}
