package compat

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// loadObjects loads the objects of a release. The current CRDs must accept them. They
// are then stored as recorded, so the provider sees an upgrade in place and not a restore.
func loadObjects(t *testing.T, in *providertest.Installation, path string) []unstructured.Unstructured {
	t.Helper()
	var recorded unstructured.UnstructuredList
	must(t, yaml.Unmarshal(readGzip(t, path), &recorded))
	for i := range recorded.Items {
		o := recorded.Items[i].DeepCopy()
		o.SetResourceVersion("")
		must(t, in.Client.Create(t.Context(), o, client.FieldValidation("Strict")))
		if status, ok := recorded.Items[i].Object["status"]; ok {
			o.Object["status"] = status
			must(t, in.Client.Status().Update(t.Context(), o, client.FieldValidation("Strict")))
		}
	}
	in.API.Store(t, recorded.Items)
	return recorded.Items
}

// loadFixture loads the billing objects and the database of a release.
func loadFixture(t *testing.T, in *providertest.Installation, dir string) {
	t.Helper()
	loadObjects(t, in, filepath.Join(dir, "objects.yaml.gz"))
	billingtest.LoadDump(t, in.DSN, string(readGzip(t, filepath.Join(dir, "database.sql.gz"))))
	var system corev1.Namespace
	must(t, in.Client.Get(t.Context(), client.ObjectKey{Name: "kube-system"}, &system))
	_, err := in.DB.Exec(t.Context(), "UPDATE cluster_ids SET identity = $1", string(system.UID))
	must(t, err)
}

// withRestoredDatabase returns the installation with another, migrated copy of a record's
// database, for commands whose writes other reports must not see.
func withRestoredDatabase(t *testing.T, in providertest.Installation, dir string) *providertest.Installation {
	t.Helper()
	in.DB = nil
	in.DSN = pgtest.Empty(t)
	in.Env = slices.Concat(in.Env, []string{"POSTGRES_CONNECTION_STRING=" + in.DSN}) // The last value counts.
	billingtest.LoadDump(t, in.DSN, string(readGzip(t, filepath.Join(dir, "database.sql.gz"))))
	succeeds(t)(in.Run("migrate"))
	return &in
}

// has reports whether a record has a file.
func has(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return data
}

func readGzip(t *testing.T, path string) []byte {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(readFile(t, path)))
	must(t, err)
	data, err := io.ReadAll(r)
	must(t, err)
	return data
}

func gzipped(t *testing.T, data []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	must(t, err)
	_, err = w.Write(data)
	must(t, errors.Join(err, w.Close()))
	return out.Bytes()
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if len(paths) == 0 {
		t.Fatalf("no file matches %s (%v)", pattern, err)
	}
	return paths
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// succeeds returns a function that takes the results of a command, and ends the test if it failed.
func succeeds(t *testing.T) func(out string, err error) string {
	return func(out string, err error) string {
		t.Helper()
		if err != nil {
			t.Fatalf("%v:\n%s", err, out)
		}
		return out
	}
}
