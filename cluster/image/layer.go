package image

import (
	"archive/tar"
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// layerOf returns the image's only layer. File order and metadata are fixed to
// keep it reproducible.
func layerOf(binaries []string) (v1.Layer, error) {
	entries := []entry{
		directory("etc/", 0o755),
		file("etc/group", 0o644, fmt.Appendf(nil, "root:x:0:\nnonroot:x:%d:\n", groupID)),
		file("etc/passwd", 0o644, fmt.Appendf(nil, "root:x:0:0:root:/:/sbin/nologin\nnonroot:x:%d:%d:nonroot:/tmp:/sbin/nologin\n", userID, groupID)),
		directory("etc/ssl/", 0o755),
		directory("etc/ssl/certs/", 0o755),
		file("etc/ssl/certs/ca-certificates.crt", 0o644, caBundle()),
	}
	for _, binary := range binaries {
		program, err := os.ReadFile(binary)
		if err != nil {
			return nil, fmt.Errorf("cannot read the binary: %w", err)
		}
		entries = append(entries, file(filepath.Base(binary), 0o755, program))
	}
	// Pods with a read-only root file system mount a volume here.
	entries = append(entries, directory("tmp/", 0o1777))

	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, e := range entries {
		if err := e.write(w); err != nil {
			return nil, fmt.Errorf("cannot add %q to its layer: %w", e.header.Name, err)
		}
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("cannot close its layer: %w", err)
	}
	text := archive.Bytes()
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(text)), nil
	}, tarball.WithCompressedCaching)
	if err != nil {
		return nil, fmt.Errorf("cannot compress its layer: %w", err)
	}
	return layer, nil
}

// caBundle returns the public root CAs from a pinned module. The host's bundle
// would make the digest host-dependent.
func caBundle() []byte {
	var text bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint != nil {
			continue // A PEM bundle cannot express constraints.
		}
		text.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}))
	}
	return text.Bytes()
}

// An entry is one file or directory of a layer.
type entry struct {
	header tar.Header
	text   []byte
}

func directory(name string, mode int64) entry {
	return entry{header: tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: mode, ModTime: created, Format: tar.FormatPAX}}
}

func file(name string, mode int64, text []byte) entry {
	return entry{
		header: tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: mode, Size: int64(len(text)), ModTime: created, Format: tar.FormatPAX},
		text:   text,
	}
}

func (e entry) write(w *tar.Writer) error {
	if err := w.WriteHeader(&e.header); err != nil {
		return err
	}
	_, err := w.Write(e.text)
	return err
}
