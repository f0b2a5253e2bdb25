package postgres_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// The compiler does not check the names that are passed to sqlFile or included in a
// statement. Each must have a file, and each file must be used.
func TestSQLFiles(t *testing.T) {
	const client = "clients/postgres"
	reference := regexp.MustCompile(`sqlFile\("(\w+)"\)|\{\{([a-z_]+)\}\}`)
	internal := os.DirFS("../..")
	statements, _ := fs.Glob(internal, "*/*/sql/*.sql")
	used, packages := map[string]bool{}, map[string]bool{}
	for _, file := range statements {
		used[file], packages[path.Dir(path.Dir(file))] = false, true
	}
	if !packages[client] {
		t.Fatalf("found only the statements of %v", packages)
	}
	for dir := range packages {
		code, _ := fs.Glob(internal, dir+"/*.go")
		own, _ := fs.Glob(internal, dir+"/sql/*.sql")
		for _, file := range append(code, own...) {
			text, err := fs.ReadFile(internal, file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range reference.FindAllStringSubmatch(string(text), -1) {
				name := dir + "/sql/" + m[1] + m[2] + ".sql"
				if _, exists := used[name]; !exists {
					name = client + strings.TrimPrefix(name, dir)
				}
				if _, exists := used[name]; !exists {
					t.Errorf("%s: %s has no file", file, m[0])
				}
				used[name] = true
			}
		}
	}
	for file, isUsed := range used {
		if !isUsed {
			t.Errorf("%s is not used", file)
		}
	}
}
