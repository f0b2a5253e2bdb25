package compat

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// A span is the time from one full hour to another.
type span struct{ from, to time.Time }

// busy lists when the tenants have usage. The hours in between have none, which keeps a record small.
var busy = []span{
	{date(2026, 12, 31, 20, 0), date(2027, 1, 1, 1, 0)},
	{date(2027, 1, 15, 9, 0), date(2027, 1, 15, 12, 0)},
	{date(2027, 1, 31, 21, 0), date(2027, 2, 1, 4, 0)},
}

func date(year int, month time.Month, day, hour, minute int) time.Time {
	return time.Date(year, month, day, hour, minute, 0, 0, time.UTC)
}

func isBusy(hour time.Time) bool {
	for _, s := range busy {
		if !hour.Before(s.from) && hour.Before(s.to) {
			return true
		}
	}
	return false
}

// serveWorkloads is a stub of OpenCost with one pod per namespace. CPU usage changes by the
// hour, and lies on both sides of the request. No Subscription selects kube-system, whose
// pod always runs, because an hour without any usage is incomplete.
func serveWorkloads(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	hour, err := time.Parse(time.RFC3339, from)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	window := fmt.Sprintf(`"window":{"start":%[1]q,"end":%[2]q},"start":%[1]q,"end":%[2]q,"minutes":60`, from, to)
	pod := func(namespace, usage string) string {
		return fmt.Sprintf(`"%[1]s/app-0/app":{"name":"%[1]s/app-0/app",%[2]s,%[3]s,
			"properties":{"namespace":%[1]q,"pod":"app-0","container":"app","controller":"app","controllerKind":"statefulset"}}`,
			namespace, window, usage)
	}
	items := []string{pod("kube-system", `"cpuCoreUsageAverage":0.25,"cpuCoreRequestAverage":1,"ramByteUsageAverage":1073741824`)}
	idle := `"cpuCost":0.01`
	if isBusy(hour) {
		idle = `"cpuCost":0.41237,"gpuCost":2.34,"ramCost":0.19011`
		for i, namespace := range []string{"payments", "shop", "training"} {
			items = append(items, pod(namespace, fmt.Sprintf(`"cpuCoreUsageAverage":%[1]d.37,"cpuCoreRequestAverage":2,
				"ramByteUsageAverage":%[2]d,"ramByteRequestAverage":4294967296,"gpuCount":2,"gpuUsageAverage":0.35,
				"pvByteHours":53687091200,"networkTransferBytes":%[2]d,"networkReceiveBytes":123456789,
				"cpuCost":0.06,"ramCost":0.02,"gpuCost":1.1,"totalCost":1.18`, (hour.Hour()+i)%4, (i+1)*700_000_001)))
		}
	}
	if r.URL.Query().Get("includeIdle") == "true" {
		items = append(items, `"__idle__":{"name":"__idle__",`+window+`,`+idle+`}`)
	}
	fmt.Fprintf(w, `{"code":200,"data":[{%s}]}`, strings.Join(items, ","))
}

// startPrometheus returns the URL of a Prometheus with the series of the custom meters.
func startPrometheus(t *testing.T) string {
	t.Helper()
	series := []promtest.Series{promtest.Up("app", date(2026, 12, 20, 0, 0), date(2027, 2, 2, 0, 0))}
	for i, namespace := range []string{"acme", "acme-labs", "initech", "startup"} {
		size := float64(i + 1)
		volumes := promtest.Series{Name: "volume_gib", Labels: map[string]string{"namespace": namespace, "class": "ssd"}}
		if namespace == "startup" {
			volumes.Labels["class"] = "hdd"
		}
		requests := promtest.Series{Name: "requests_total", Labels: map[string]string{"namespace": namespace}}
		for _, s := range busy {
			last := s.to.Add(-time.Minute)
			volumes.Samples = append(volumes.Samples, promtest.Constant(s.from.Add(time.Minute), last, time.Minute, 17.5*size)...)
			volumes.Samples = append(volumes.Samples, promtest.Stale(s.to))
			requests.Samples = append(requests.Samples, promtest.Linear(s.from, last, time.Minute, 0, 7*size)...)
		}
		series = append(series, volumes, requests)
	}
	server := promtest.Start(t)
	server.Load(t, series...)
	return server.URL
}

// startBucket returns the URL of a stub of S3 that is empty and accepts every upload.
func startBucket(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if r.Method != http.MethodPut {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// startMailServer returns the loopback port of a stub of SMTP that accepts every message.
func startMailServer(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go acceptMail(textproto.NewConn(conn))
		}
	}()
	_, port, err := net.SplitHostPort(listener.Addr().String())
	must(t, err)
	return port
}

// acceptMail ignores write errors, because the next read fails too.
func acceptMail(conn *textproto.Conn) {
	defer func() { _ = conn.Close() }()
	_ = conn.PrintfLine("220 ready")
	for {
		line, err := conn.ReadLine()
		if err != nil {
			return
		}
		switch line {
		case "QUIT":
			_ = conn.PrintfLine("221 bye")
			return
		case "DATA":
			_ = conn.PrintfLine("354 go on")
			_, _ = conn.ReadDotBytes()
		}
		_ = conn.PrintfLine("250 ok")
	}
}
