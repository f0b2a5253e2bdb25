package compat

import (
	"path/filepath"
	"testing"

	"golang.org/x/tools/txtar"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// checkContents fails if a record lacks data that its contents.txtar lists. The queries
// are written for the released schema, so it must run before the migration.
func checkContents(t *testing.T, in *providertest.Installation, dir string) {
	t.Helper()
	objects, err := yaml.YAMLToJSON(readGzip(t, filepath.Join(dir, "objects.yaml.gz")))
	must(t, err)
	const withObjects = "WITH objects AS (SELECT jsonb_array_elements($1::jsonb->'items') AS object) "
	for _, f := range readArchive(t, filepath.Join(dir, "contents.txtar")).Files {
		var found bool
		err := in.DB.QueryRow(t.Context(), withObjects+"SELECT EXISTS ("+string(f.Data)+")", objects).Scan(&found)
		if err != nil {
			t.Errorf("cannot look for %s: %v", f.Name, err)
		} else if !found {
			t.Errorf("the record lacks %s", f.Name)
		}
	}
}

func readArchive(t *testing.T, path string) *txtar.Archive {
	t.Helper()
	archive := txtar.Parse(readFile(t, path))
	if len(archive.Files) == 0 {
		t.Fatalf("%s is empty", path)
	}
	return archive
}
