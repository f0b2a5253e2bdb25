package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Machine describes the hardware and software of a run.
type Machine struct {
	CPUs     int    `json:"cpus"`
	CPU      string `json:"cpu,omitempty"`
	Kernel   string `json:"kernel,omitempty"`
	Go       string `json:"go"`
	Postgres string `json:"postgres"`
	Fsync    string `json:"fsync"`

	// The versions of the real API server and its etcd, if known.
	Kubernetes string `json:"kubernetes,omitempty"`
	Etcd       string `json:"etcd,omitempty"`
}

// DetectMachine describes the local host and the PostgreSQL server at dsn.
func DetectMachine(ctx context.Context, dsn string) (Machine, error) {
	m := Machine{CPUs: runtime.GOMAXPROCS(0), Go: runtime.Version()}
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		_, after, _ := strings.Cut(string(text), "model name")
		line, _, _ := strings.Cut(after, "\n")
		m.CPU = strings.TrimSpace(strings.TrimLeft(line, " \t:"))
	}
	if text, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		m.Kernel = strings.TrimSpace(string(text))
	}
	m.Kubernetes = serverVersion(ctx, "kube-apiserver", "TEST_ASSET_KUBE_APISERVER")
	m.Etcd = serverVersion(ctx, "etcd", "TEST_ASSET_ETCD")
	c, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return m, errors.New("cannot connect to the PostgreSQL server")
	}
	err = c.QueryRow(ctx, "SELECT current_setting('server_version'), current_setting('fsync')").Scan(&m.Postgres, &m.Fsync)
	if err != nil {
		err = fmt.Errorf("cannot read the PostgreSQL version: %w", err)
	}
	return m, errors.Join(err, c.Close(ctx))
}

var versionPattern = regexp.MustCompile(`\d+\.\d+\.\d+`)

// serverVersion returns the version of a program that envtest would run: the one named by
// variable, or else the one in KUBEBUILDER_ASSETS. It returns "" if neither can be run.
func serverVersion(ctx context.Context, program, variable string) string {
	path := os.Getenv(variable)
	if dir := os.Getenv("KUBEBUILDER_ASSETS"); path == "" && dir != "" {
		path = filepath.Join(dir, program)
	}
	out, err := exec.CommandContext(ctx, path, "--version").Output()
	if err != nil {
		return ""
	}
	return string(versionPattern.Find(out))
}

// String formats the description on one line.
func (m Machine) String() string {
	parts := []string{fmt.Sprintf("%d CPUs (%s)", m.CPUs, m.CPU), "Linux " + m.Kernel, m.Go, "PostgreSQL " + m.Postgres + " with fsync " + m.Fsync}
	if m.Kubernetes != "" && m.Etcd != "" {
		parts = append(parts, "Kubernetes "+m.Kubernetes+" with etcd "+m.Etcd)
	}
	return strings.Join(parts, ", ")
}
