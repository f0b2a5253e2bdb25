package apitest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// A Server is a control plane dedicated to one test. Its components can be killed
// and restarted without losing data.
type Server struct {
	t   testing.TB
	env *envtest.Environment
}

// NewServer starts a dedicated control plane, which stops when the test ends.
func NewServer(t testing.TB) *Server {
	t.Helper()
	env, err := Environment()
	if err != nil {
		t.Fatal(err)
	}
	// envtest keeps explicitly set directories when a component stops.
	env.ControlPlane.APIServer = &envtest.APIServer{CertDir: t.TempDir()}
	etcdDir := t.TempDir()
	s := &Server{t: t, env: env}
	t.Cleanup(func() {
		if err := s.env.Stop(); err != nil {
			t.Errorf("cannot stop the dedicated API server: %v", err)
		}
	})
	if err := startFromTemplate(env, etcdDir); err != nil {
		t.Fatalf("cannot start a dedicated API server: %v", err)
	}
	return s
}

// Client returns an uncached administrator client.
func (s *Server) Client(t testing.TB) client.WithWatch {
	t.Helper()
	c, err := client.NewWithWatch(s.env.Config, client.Options{Scheme: Scheme()})
	if err != nil {
		t.Fatalf("cannot create a client: %v", err)
	}
	return c
}

// Manager is like the function [Manager], for this server.
func (s *Server) Manager(t testing.TB) ctrl.Manager {
	t.Helper()
	mgr, _ := ManagerOn(t, s.env.Config)
	return mgr
}

// KillAPIServer sends SIGKILL to kube-apiserver.
func (s *Server) KillAPIServer() { s.kill("kube-apiserver", s.env.ControlPlane.APIServer.CertDir) }

// StartAPIServer restarts kube-apiserver at the same address.
func (s *Server) StartAPIServer() { s.do("start the API server", s.env.ControlPlane.APIServer.Start) }

// KillEtcd sends SIGKILL to etcd.
func (s *Server) KillEtcd() { s.kill("etcd", s.env.ControlPlane.Etcd.DataDir) }

// StartEtcd restarts etcd with its existing data.
func (s *Server) StartEtcd() { s.do("start etcd", s.env.ControlPlane.Etcd.Start) }

// Snapshot briefly stops etcd and backs up its data. restore rolls the cluster
// back to that backup, including resourceVersions.
func (s *Server) Snapshot() (restore func()) {
	s.t.Helper()
	data := s.env.ControlPlane.Etcd.DataDir
	saved := filepath.Join(s.t.TempDir(), "snapshot")
	s.KillEtcd()
	s.do("back up etcd", func() error { return os.CopyFS(saved, os.DirFS(data)) })
	s.StartEtcd()
	return func() {
		s.t.Helper()
		s.KillAPIServer()
		s.KillEtcd()
		s.do("restore etcd", func() error {
			return errors.Join(os.RemoveAll(data), os.CopyFS(data, os.DirFS(saved)), os.Chmod(data, 0o700))
		})
		s.StartEtcd()
		s.StartAPIServer()
	}
}

func (s *Server) do(what string, do func() error) {
	s.t.Helper()
	if err := do(); err != nil {
		s.t.Fatalf("cannot %s: %v", what, err)
	}
}

// kill kills the process of program that has dir in its arguments.
func (s *Server) kill(program, dir string) {
	s.t.Helper()
	lines, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		s.t.Fatal(err)
	}
	for _, line := range lines {
		text, err := os.ReadFile(line)
		if err != nil {
			continue // The process has exited.
		}
		command, arguments, _ := strings.Cut(string(text), "\x00")
		if filepath.Base(command) != program || !strings.Contains(arguments, dir) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(line)))
		if err != nil {
			s.t.Fatal(err)
		}
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			s.t.Fatalf("cannot kill %s: %v", program, err)
		}
		Eventually(s.t, "the exit of "+program, func(context.Context) error {
			if err := syscall.Kill(pid, 0); err == nil {
				return errors.New("still running")
			}
			return nil
		})
		return
	}
	s.t.Fatalf("cannot find the %s process that uses %s", program, dir)
}
