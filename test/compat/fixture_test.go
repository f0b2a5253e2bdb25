package compat

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// loadFixture loads the objects and the database of a release. The API server
// assigns new UIDs. They replace the old ones everywhere, so the provider sees
// an upgrade in place and not a restore.
func loadFixture(t *testing.T, in *providertest.Installation, dir string) {
	t.Helper()
	tenant := map[string]string{"stakater.com/tenant": "acme"}
	for name, labels := range map[string]map[string]string{"catalogue": nil, "payments": nil, "shop": nil, "acme": tenant, "acme-labs": tenant} {
		in.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}})
	}
	manifest := string(readGzip(t, filepath.Join(dir, "objects.yaml.gz")))
	var created, stored unstructured.UnstructuredList
	must(t, yaml.Unmarshal([]byte(manifest), &created))
	var pairs []string
	for i := range created.Items {
		o := &created.Items[i]
		old := o.GetUID()
		o.SetResourceVersion("")
		must(t, in.Client.Create(t.Context(), o, client.FieldValidation("Strict")))
		pairs = append(pairs, string(old), string(o.GetUID()))
	}
	uids := strings.NewReplacer(pairs...)

	must(t, yaml.Unmarshal([]byte(uids.Replace(manifest)), &stored))
	for i := range stored.Items {
		o := &stored.Items[i]
		managers := o.GetManagedFields()
		o.SetResourceVersion(created.Items[i].GetResourceVersion())
		must(t, in.Client.Status().Update(t.Context(), o, client.FieldValidation("Strict")))
		// A status write ignores managedFields, which server-side apply depends on.
		o.SetManagedFields(managers)
		must(t, in.Client.Update(t.Context(), o))
	}

	billingtest.LoadDump(t, in.DSN, uids.Replace(string(readGzip(t, filepath.Join(dir, "database.sql.gz")))))
	var system corev1.Namespace
	must(t, in.Client.Get(t.Context(), client.ObjectKey{Name: "kube-system"}, &system))
	_, err := in.DB.Exec(t.Context(), "UPDATE cluster_ids SET identity = $1", string(system.UID))
	must(t, err)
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
