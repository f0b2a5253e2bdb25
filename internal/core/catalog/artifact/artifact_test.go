package artifact

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// A change of these bytes redeploys every component on every cluster.
func TestPackGolden(t *testing.T) {
	packed, err := Pack(Files{
		"manifests.yaml":     []byte("apiVersion: v1\ndata:\n  greeting: hello\nkind: ConfigMap\nmetadata:\n  name: my-platform-service\n"),
		"kustomization.yaml": []byte("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- manifests.yaml\n"),
	}, map[string]string{"a": "b"})
	check.OK(t, err)
	check.Equal(t, string(packed.Manifest.Data), `{"annotations":{"a":"b","org.opencontainers.image.created":"1970-01-01T00:00:00Z"},`+
		`"config":{"digest":"sha256:44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a","mediaType":"application/vnd.cncf.flux.config.v1+json","size":2},`+
		`"layers":[{"digest":"sha256:641868af84c14344883f09fc627f377eb6eb5932007c005c1743bad845c67e48","mediaType":"application/vnd.cncf.flux.content.v1.tar+gzip","size":3100}],`+
		`"mediaType":"application/vnd.oci.image.manifest.v1+json","schemaVersion":2}`)
}

// archive returns a tar.gz file whose entries are filled with zeros.
func archive(t *testing.T, headers ...tar.Header) []byte {
	var out bytes.Buffer
	zipped, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	check.OK(t, err)
	w := tar.NewWriter(zipped)
	for _, header := range headers {
		check.OK(t, w.WriteHeader(&header))
		_, err := w.Write(make([]byte, header.Size))
		check.OK(t, err)
	}
	check.OK(t, w.Close())
	check.OK(t, zipped.Close())
	return out.Bytes()
}

func TestExtract(t *testing.T) {
	entries := func(n int, kind byte) []byte {
		headers := make([]tar.Header, n)
		for i := range headers {
			headers[i] = tar.Header{Name: strconv.Itoa(i), Typeflag: kind}
		}
		return archive(t, headers...)
	}
	valid := archive(t, tar.Header{Name: "./"}, tar.Header{Name: "./a..b", Size: 5})
	for name, tc := range map[string]struct {
		data  []byte
		files int
		err   string
	}{
		"valid":               {data: valid, files: 1},
		"2000 files":          {data: entries(2000, tar.TypeReg), files: 2000},
		"2001 files":          {data: entries(2001, tar.TypeReg), err: "limit of 2000 files"},
		"32 MiB":              {data: archive(t, tar.Header{Name: "a", Size: 32<<20 - 1}, tar.Header{Name: "b", Size: 1}), files: 2},
		"32 MiB and one byte": {data: archive(t, tar.Header{Name: "a", Size: 32 << 20}, tar.Header{Name: "b", Size: 1}), err: "limit of 32 MiB"},
		"44 MiB of headers":   {data: entries(90_000, tar.TypeDir), err: "limit of 32 MiB"},
		"symbolic link":       {data: archive(t, tar.Header{Name: "a", Typeflag: tar.TypeSymlink, Linkname: "b"}), err: "regular file"},
		"hard link":           {data: archive(t, tar.Header{Name: "a", Typeflag: tar.TypeLink, Linkname: "b"}), err: "regular file"},
		"parent directory":    {data: archive(t, tar.Header{Name: "a/../b"}), err: "relative path"},
		"absolute path":       {data: archive(t, tar.Header{Name: "/a"}), err: "relative path"},
		"duplicate":           {data: archive(t, tar.Header{Name: "a"}, tar.Header{Name: "./a"}), err: "twice"},
		"truncated":           {data: valid[:len(valid)-1], err: "not a valid tar"},
		"text":                {data: []byte("text"), err: "not a valid tar"},
	} {
		t.Run(name, func(t *testing.T) {
			check.LimitMemory(t)
			files, err := Extract(tc.data)
			if tc.err == "" {
				check.OK(t, err)
				check.Equal(t, len(files), tc.files)
			} else if err == nil || !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("got %v, want %q", err, tc.err)
			}
		})
	}
}

func TestJSON(t *testing.T) {
	got, err := JSON(json.RawMessage(`{"b": [1.0, 1e3, -0.0, 0.50, 9007199254740993], "a": "<\u00e4>", "c": null}`))
	check.OK(t, err)
	check.Equal(t, string(got), `{"a":"<ä>","b":[1,1000,0,0.5,9007199254740993],"c":null}`)
}

// Kubernetes parses YAML 1.1 and Kustomize parses YAML 1.2. Both must read back the same value.
func FuzzYAML(f *testing.F) {
	for _, seed := range []string{"", "a", "No", "null", "0644", "1e3", "2026-01-01", "a:", "a: b", "<<", " a\n\n", "---", "\x00\x7f\u0085ä😀", strings.Repeat("k", 1100)} {
		fuzztest.Add(f, seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) || len(text) > 4096 {
			return
		}
		var want, got any = Object{text: []any{text, []any{nil, true, []any{}}, Object{text: Object{text: text}, text + "x": Object{}}}}, nil
		data := YAML(want.(Object))
		check.OK(t, yaml.Unmarshal(data, &got))
		check.Equal(t, got, want)
		got, err := ocm.DecodeValue(data)
		check.OK(t, err)
		check.Equal(t, got, want)
	})
}

func TestName(t *testing.T) {
	check.Equal(t, Name("opendefense.cloud/cert-manager"), "opendefense-cloud-cert-manager-6363cddd")
	check.Equal(t, len(Name(strings.Repeat("a", 300))), 53)
}
