package release

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// archive packs the contents of dir into file, in the format of write.
func archive(file, dir string, write func(io.Writer, fs.FS) error) error {
	out, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("cannot write archive %q: %w", file, err)
	}
	if err := errors.Join(write(out, os.DirFS(dir)), out.Close()); err != nil {
		return fmt.Errorf("cannot write archive %q: %w", file, err)
	}
	return nil
}

func writeTar(w io.Writer, files fs.FS) error {
	out := tar.NewWriter(w)
	return errors.Join(out.AddFS(files), out.Close())
}

func writeTarGzip(w io.Writer, files fs.FS) error {
	out := gzip.NewWriter(w)
	return errors.Join(writeTar(out, files), out.Close())
}

func writeZip(w io.Writer, files fs.FS) error {
	out := zip.NewWriter(w)
	return errors.Join(out.AddFS(files), out.Close())
}
