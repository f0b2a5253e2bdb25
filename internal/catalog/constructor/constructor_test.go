package constructor

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io/fs"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

const app = "name: example.com/app\nversion: 1.10\nprovider: example.com\n"

func files(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"chart/Chart.yaml":  {Data: []byte("{name: app, version: 1.0.0}")},
		"chart/.helmignore": {Data: []byte("\ufeff*.key\r\n# Comment\r\nci/\r\n/top.txt\r\n")},
		"chart/.git/config": {}, "chart/ci/values.yaml": {}, "chart/top.txt": {}, "chart/files/top.txt": {},
		"chart/files/tls.key": {}, "chart/templates/.a.swp": {}, "chart/templates/a.yaml": {},
		"umbrella/Chart.yaml": {Data: []byte("{name: app, version: 1.0.0, dependencies: [{name: db}]}")},
		"linked/a.yaml":       {Data: []byte("../chart/top.txt"), Mode: fs.ModeSymlink},
	}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestDescriptor(t *testing.T) {
	// The SHA-256 of "abc", from FIPS 180.
	const sum = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	const want = `{"component":{"componentReferences":[],"labels":[{"name":"built","value":"2026-01-02"}],"name":"example.com/app","provider":"example.com","repositoryContexts":[],` +
		`"resources":[{"access":{"localReference":"sha256:` + sum + `","mediaType":"application/x-yaml","type":"localBlob"},` +
		`"digest":{"hashAlgorithm":"SHA-256","normalisationAlgorithm":"genericBlobDigest/v1","value":"` + sum + `"},` +
		`"name":"doc","relation":"local","type":"kubernetesManifest","version":"1.10"}],` +
		`"sources":[{"access":{"ref":"${KEPT}","type":"gitHub"},"name":"src","type":"git","version":"1.10"}],"version":"1.10"},"meta":{"schemaVersion":"v2"}}`
	const text = app + `labels: [{name: built, value: 2026-01-02}]
resources: [{name: doc, type: kubernetesManifest, input: {type: UTF8/v1, text: ${TEXT}}}]
sources: [{name: src, type: git, access: {type: gitHub, ref: "${KEPT}"}}]
`
	for name, text := range map[string]string{
		"single":          text,
		"list":            "components:\n- " + strings.ReplaceAll(text, "\n", "\n  "),
		"empty documents": "---\n---\n" + text + "---\n",
		"default version": strings.Replace(text, "version: 1.10", "", 1),
		"provider object": strings.Replace(text, "provider: example.com", "provider: {name: example.com}", 1),
		"BOM and CRLF":    "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
	} {
		artifacts, err := Load("-", Options{Version: "1.10", Variables: map[string]string{"TEXT": "abc"}, Stdin: strings.NewReader(text)})
		if err != nil || len(artifacts) != 1 {
			t.Fatalf("%s: %d artifacts, %v", name, len(artifacts), err)
		}
		if diff := cmp.Diff(want, string(artifacts[0].Blobs[1].Data)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestChartHonorsHelmignore(t *testing.T) {
	data, err := readChart(files(t) + "/chart")
	if err != nil {
		t.Fatal(err)
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	r := tar.NewReader(unzipped)
	for header, err := r.Next(); err == nil; header, err = r.Next() {
		if names = append(names, header.Name); header.ModTime.Unix() != 0 {
			t.Errorf("%s has a modification time", header.Name)
		}
	}
	if diff := cmp.Diff([]string{"app/.helmignore", "app/Chart.yaml", "app/files/top.txt", "app/templates/a.yaml"}, names); diff != "" {
		t.Error(diff)
	}
}

func TestDirectoryOptions(t *testing.T) {
	dir := files(t)
	for options, want := range map[string]string{
		"preserveDir: true, reproducible: true":            "files/tls.key files/top.txt",
		"preserveDir: true, excludeFiles: ['files/*.key']": "files/top.txt",
		"includeFiles: ['*.txt']":                          "top.txt",
		"includeFiles: ['t*'], excludeFiles: [top.txt]":    "tls.key",
	} {
		artifacts, err := Build([]byte(app+"resources: [{name: doc, type: blob, input: {type: dir, path: chart/files, "+options+"}}]"), dir, Options{})
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		r := tar.NewReader(bytes.NewReader(artifacts[0].Blobs[2].Data))
		for header, err := r.Next(); err == nil; header, err = r.Next() {
			names = append(names, header.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got %q, want %q", options, got, want)
		}
	}
}

func TestRepositoryHintAndSkippedDigest(t *testing.T) {
	for _, skip := range []string{"skipDigestGeneration: true", "options: {skipDigestGeneration: true}"} {
		artifacts, err := Build([]byte(app+"resources: [{name: chart, type: helmChart, "+skip+", input: {type: helm, path: chart, repository: charts/app}}]"), files(t), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := string(artifacts[0].Blobs[1].Data); !strings.Contains(got, `"referenceName":"charts/app"`) || strings.Contains(strings.ToLower(got), "digest") {
			t.Errorf("%s: got %s", skip, got)
		}
	}
}

func TestReadNamesTheCauseOfInvalidYAML(t *testing.T) {
	_, _, err := Read("-", strings.NewReader("components:\n\t- name: example.com/app\n"))
	if err == nil || !strings.Contains(err.Error(), "line 2 is indented with a tab") {
		t.Errorf("got %v, want an error that names the tab", err)
	}
}

func TestInvalidFiles(t *testing.T) {
	dir := files(t)
	resource := func(fields string) string { return app + "resources: [{name: doc, type: blob, " + fields + "}]" }
	for text, want := range map[string]string{
		"":                                           "no components",
		"name: example.com/app":                      "version is required",
		app + "resource: []":                         `line 4: unknown or unsupported field "resource"`,
		app + "version: 2":                           "already defined",
		app + "components: []":                       "check the indentation",
		"{name: App, version: 1}":                    "must be a lower-case domain",
		resource(""):                                 "resources[0]: set either input",
		resource("access: {type: ociArtifact}"):      "access.imageReference",
		resource("input: {type: docker}"):            `"docker" is not supported`,
		resource("input: {type: dir}"):               "needs a path",
		resource("input: {type: file, path: gone}"):  "no such file",
		resource("input: {type: dir, path: linked}"): "a.yaml is a link",
		resource("input: {type: dir, path: chart, excludeFiles: ['*']}"):  "has no files",
		resource("input: {type: dir, path: chart, excludeFiles: ['!a']}"): "is not supported",
		resource("input: {type: helm, path: chart, preserveDir: true}"):   "only to type dir",
		resource("input: {type: dir, path: chart, repository: a}"):        "only to type helm",
		resource("input: {type: helm, path: umbrella}"):                   "helm dependency build",
		resource("input: {type: helm, path: chart/Chart.yaml}"):           "chart directory or a .tgz",
	} {
		if _, err := Build([]byte(text), dir, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}
