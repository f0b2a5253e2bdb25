// Package catalogapitest runs catalog controllers against a real API server. The tests
// of a package share the server, and each has its own namespaces and manager.
package catalogapitest

import (
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// Main runs the tests, stops the shared server and returns the exit code. Call it
// from TestMain.
func Main(m *testing.M) int { return apitest.Main(m) }

// Scheme returns a scheme with the catalog, billing and built-in types.
func Scheme() *runtime.Scheme {
	s := apitest.Scheme()
	utilruntime.Must(v1alpha1.AddToScheme(s))

	return s
}

// InstallCRDs creates the catalog's CRDs and waits until they are served.
func InstallCRDs(cfg *rest.Config) error {
	crds, err := apitest.CRDs("package-solar/crds")
	if err != nil {
		return err
	}
	_, err = envtest.InstallCRDs(cfg, envtest.CRDInstallOptions{Scheme: Scheme(), CRDs: crds, MaxTime: 3 * time.Minute})

	return err
}

var installed struct {
	once sync.Once
	err  error
}

// Config returns an administrator's config for the shared server. The first call
// starts the server and installs the CRDs.
func Config(t testing.TB) *rest.Config {
	t.Helper()
	cfg := apitest.Config(t)
	installed.once.Do(func() { installed.err = InstallCRDs(cfg) })
	if installed.err != nil {
		t.Fatalf("cannot install the catalog's CRDs: %v", installed.err)
	}

	return cfg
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

// Namespace creates a namespace with a unique name.
func Namespace(t testing.TB, c client.Client) string {
	t.Helper()
	return apitest.Namespace(t, c)
}

// Create creates the objects in order.
func Create(t testing.TB, c client.Client, objects ...client.Object) {
	t.Helper()
	for _, obj := range objects {
		if err := c.Create(t.Context(), obj); err != nil {
			t.Fatalf("cannot create %s: %v", describe(obj), err)
		}
	}
}
