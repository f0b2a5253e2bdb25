package dev

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/internal/project"
)

func write(t *testing.T, root, name, text string) {
	t.Helper()
	file := filepath.Join(root, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Comparing two scans finds exactly the changed files that affect the provider.
func TestChanged(t *testing.T) {
	cases := map[string]struct {
		reason string
		change func(t *testing.T, root string)
		want   []string
	}{
		"Nothing": {reason: "Without a change there is nothing to do.", change: func(*testing.T, string) {}},
		"Code": {
			reason: "Modified content is detected.",
			change: func(t *testing.T, root string) { write(t, root, "internal/a.go", "package other") },
			want:   []string{"internal/a.go"},
		},
		"MainPackage": {
			reason: "The main package of the program that is built is watched.",
			change: func(t *testing.T, root string) { write(t, root, "cmd/"+project.ProviderName+"/a.go", "package main") },
			want:   []string{"cmd/provider-finops/a.go"},
		},
		"SameSize": {
			reason: "A new modification time is detected.",
			change: func(t *testing.T, root string) {
				if err := os.Chtimes(filepath.Join(root, "internal/a.go"), time.Time{}, time.Unix(1, 0)); err != nil {
					t.Fatal(err)
				}
			},
			want: []string{"internal/a.go"},
		},
		"New": {
			reason: "A file in a new directory is detected.",
			change: func(t *testing.T, root string) { write(t, root, "migrations/9/x.sql", "") },
			want:   []string{"migrations/9/x.sql"},
		},
		"Gone": {
			reason: "A removed file is detected.",
			change: func(t *testing.T, root string) {
				if err := os.Remove(filepath.Join(root, "package/crds/a.yaml")); err != nil {
					t.Fatal(err)
				}
			},
			want: []string{"package/crds/a.yaml"},
		},
		"Others": {
			reason: "Tests, test data, docs and editor files are ignored.",
			change: func(t *testing.T, root string) {
				for _, name := range []string{"internal/a_test.go", "internal/testdata/x.go", "internal/.a.go", "internal/a.go~", "apis/README.md", "docs/a.yaml"} {
					write(t, root, name, "")
				}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			write(t, root, "internal/a.go", "package a")
			write(t, root, "package/crds/a.yaml", "")
			before, err := scan(root)
			if err != nil {
				t.Fatal(err)
			}
			tc.change(t, root)
			now, err := scan(root)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, before.changed(now)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestWorkFor(t *testing.T) {
	cases := map[string]struct {
		reason string
		names  []string
		want   work
	}{
		"Code":     {reason: "Code is built.", names: []string{"internal/a.go", "go.mod"}, want: work{program: true}},
		"Embedded": {reason: "Embedded files trigger a build.", names: []string{"internal/controller/cronjob.yaml"}, want: work{program: true}},
		"CRD":      {reason: "A CRD is applied.", names: []string{"package/crds/a.yaml"}, want: work{manifests: true}},
		"RBAC":     {reason: "RBAC manifests are applied.", names: []string{"cluster/install/access/a.yaml"}, want: work{manifests: true}},
		"Webhooks": {reason: "Webhooks are registered.", names: []string{"package/webhookconfigurations/a.yaml"}, want: work{webhooks: true}},
		"All":      {reason: "Actions are combined.", names: []string{"apis/a.go", "package/crds/a.yaml", "package/webhookconfigurations/a.yaml"}, want: work{true, true, true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, workFor(tc.names), cmp.AllowUnexported(work{})); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
