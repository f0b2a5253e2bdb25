package oci

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// Extraction skips symbolic links and paths outside the directory, and fails on an
// oversized or truncated archive.
func TestExtractArchive(t *testing.T) {
	var plain, compressed bytes.Buffer
	zip := gzip.NewWriter(&compressed)
	w := tar.NewWriter(io.MultiWriter(&plain, zip))
	for _, name := range []string{"./artifact-index.json", "blobs/sha256.aa", "../blobs/sha256.bb"} { // 12 bytes in total.
		check.OK(t, w.WriteHeader(&tar.Header{Name: name, Size: 4}))
		_, err := io.WriteString(w, "test")
		check.OK(t, err)
	}
	check.OK(t, w.WriteHeader(&tar.Header{Name: "blobs/sha256.cc", Typeflag: tar.TypeSymlink, Linkname: "sha256.aa"}))
	check.OK(t, errors.Join(w.Close(), zip.Close()))

	for _, data := range [][]byte{plain.Bytes(), compressed.Bytes()} {
		root, err := os.OpenRoot(t.TempDir())
		check.OK(t, err)
		check.OK(t, ExtractArchive(bytes.NewReader(data), root, 12))
		blobs, err := fs.Glob(root.FS(), "blobs/*")
		check.OK(t, err)
		check.Equal(t, blobs, []string{"blobs/sha256.aa"})
		index, err := root.ReadFile("artifact-index.json")
		check.OK(t, err)
		check.Equal(t, string(index), "test")
		check.Want(t, ExtractArchive(bytes.NewReader(data), root, 11), problem.PushFailed, "11 bytes")
		check.Want(t, ExtractArchive(bytes.NewReader(data[:50]), root, 12), problem.PushFailed, "unexpected EOF")
		check.OK(t, root.Close())
	}
}
