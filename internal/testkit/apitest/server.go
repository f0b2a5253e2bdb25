package apitest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// controlPlaneTimeout limits startup and shutdown. It allows for busy machines.
const controlPlaneTimeout = 3 * time.Minute

// server is shared by all tests of the package.
var server struct {
	mu  sync.Mutex
	env *envtest.Environment
	err error

	flags map[string]string
}

// MainWithFlags is Main with additional kube-apiserver flags, named without
// the leading dashes, for the server that Config and Client use.
func MainWithFlags(m *testing.M, flags map[string]string) int {
	server.flags = flags

	return Main(m)
}

// Main runs the tests, stops the shared server and returns the exit code. Call it
// from TestMain.
func Main(m *testing.M) int {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	go func() {
		<-interrupted
		_ = stop() // The servers have their own process groups and do not receive the signal.
		os.Exit(1)
	}()

	code := m.Run()
	if err := stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return max(code, 1)
	}

	return code
}

// Config returns an administrator's config for the shared server, starting it if
// necessary.
func Config(t testing.TB) *rest.Config {
	t.Helper()

	return rest.CopyConfig(start(t).Config)
}

// Scheme returns a scheme with the FinOps, CRD and built-in types.
func Scheme() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(s); err != nil {
			panic(err) // A conflicting registration is a programming error.
		}
	}

	return s
}

// Client returns an uncached administrator client for the shared server.
func Client(t testing.TB) client.WithWatch {
	t.Helper()
	c, err := client.NewWithWatch(Config(t), client.Options{Scheme: Scheme()})
	if err != nil {
		t.Fatalf("cannot create a client: %v", err)
	}

	return c
}

// Namespace creates a namespace with a unique name. It is not deleted, because no
// namespace controller runs to finalize it.
func Namespace(t testing.TB, c client.Client) string {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := c.Create(context.Background(), ns); err != nil {
		t.Fatalf("cannot create a namespace: %v", err)
	}

	return ns.GetName()
}

func start(t testing.TB) *envtest.Environment {
	t.Helper()
	server.mu.Lock()
	defer server.mu.Unlock()

	if server.env == nil && server.err == nil {
		server.env, server.err = startShared()
	}
	if server.err != nil {
		t.Fatalf("cannot start an API server: %v", server.err)
	}

	return server.env
}

func startShared() (*envtest.Environment, error) {
	env, err := Environment()
	if err != nil {
		return nil, err
	}
	for name, value := range server.flags {
		env.ControlPlane.GetAPIServer().Configure().Append(name, value)
	}
	etcdDir, err := os.MkdirTemp("", "apitest-etcd-")
	if err != nil {
		return nil, fmt.Errorf("cannot create a directory for etcd: %w", err)
	}
	if err := startFromTemplate(env, etcdDir); err != nil {
		return nil, errors.Join(err, stopAndRemove(env, etcdDir))
	}

	return env, nil
}

// Environment returns an unstarted envtest environment with the project's CRDs.
// The caller starts and stops it.
func Environment() (*envtest.Environment, error) {
	dir, err := assets()
	if err != nil {
		return nil, err
	}
	crds, err := CRDs("package/crds")
	if err != nil {
		return nil, err
	}

	never := false
	return &envtest.Environment{
		UseExistingCluster:       &never, // Tests would change the active PriceBook of a real cluster.
		BinaryAssetsDirectory:    dir,
		CRDs:                     crds,
		Scheme:                   Scheme(),
		ControlPlaneStartTimeout: controlPlaneTimeout,
		ControlPlaneStopTimeout:  controlPlaneTimeout,
	}, nil
}

func stop() error {
	server.mu.Lock()
	defer server.mu.Unlock()
	if server.env == nil {
		return nil
	}
	err := stopAndRemove(server.env, server.env.ControlPlane.Etcd.DataDir)
	server.env = nil

	return err
}

// stopAndRemove stops env and removes etcd's data, which envtest keeps if it did not
// create the directory.
func stopAndRemove(env *envtest.Environment, etcdDir string) error {
	if err := errors.Join(env.Stop(), os.RemoveAll(etcdDir)); err != nil {
		return fmt.Errorf("cannot stop the API server: %w", err)
	}

	return nil
}
