package apitest

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// A stale template would run the tests against other CRDs, or another version's defaults.
func TestTemplateName(t *testing.T) {
	write := func(t *testing.T, file, content string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cases := map[string]struct {
		reason   string
		change   func(t *testing.T, env *envtest.Environment)
		wantSame bool
	}{
		"Unchanged": {
			reason:   "The template is reused.",
			change:   func(*testing.T, *envtest.Environment) {},
			wantSame: true,
		},
		"CRD": {
			reason: "The template contains the CRDs.",
			change: func(_ *testing.T, env *envtest.Environment) { env.CRDs[0].Spec.Scope = apiextensionsv1.ClusterScoped },
		},
		"APIServer": {
			reason: "Another version creates other default objects.",
			change: func(t *testing.T, env *envtest.Environment) {
				t.Helper()
				write(t, filepath.Join(env.BinaryAssetsDirectory, "kube-apiserver"), "a later version")
			},
		},
		"EtcdFromVariable": {
			reason: "Another etcd may not read the data.",
			change: func(t *testing.T, _ *envtest.Environment) {
				t.Helper()
				other := filepath.Join(t.TempDir(), "etcd")
				write(t, other, "a later version")
				t.Setenv("TEST_ASSET_ETCD", other)
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TEST_ASSET_ETCD", "")
			t.Setenv("TEST_ASSET_KUBE_APISERVER", "")
			env := &envtest.Environment{
				BinaryAssetsDirectory: t.TempDir(),
				CRDs:                  []*apiextensionsv1.CustomResourceDefinition{{ObjectMeta: metav1.ObjectMeta{Name: "things.example.org"}}},
			}
			write(t, filepath.Join(env.BinaryAssetsDirectory, "etcd"), "")
			write(t, filepath.Join(env.BinaryAssetsDirectory, "kube-apiserver"), "")
			before, err := templateName(env)
			if err != nil {
				t.Fatal(err)
			}
			tc.change(t, env)
			after, err := templateName(env)
			if err != nil {
				t.Fatal(err)
			}
			if same := before == after; same != tc.wantSame {
				t.Errorf("%s\nthe name went from %s to %s", tc.reason, before, after)
			}
		})
	}
}

func TestCachedCreatesOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "missing", "entry")
	errFailed := errors.New("failed")
	if _, err := cached(file, func() ([]byte, error) { return []byte("part"), errFailed }); !errors.Is(err, errFailed) {
		t.Fatalf("got error %v, want %v", err, errFailed)
	}

	var calls atomic.Int32
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			got, err := cached(file, func() ([]byte, error) {
				calls.Add(1)
				return []byte("whole"), nil
			})
			if err != nil || string(got) != "whole" {
				t.Errorf(`got %q and error %v, want "whole"`, got, err)
			}
		})
	}
	callers.Wait()
	if n := calls.Load(); n != 1 {
		t.Errorf("created the entry %d times, want once", n)
	}
}
