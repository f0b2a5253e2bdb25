package oci

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path"
	"regexp"
)

var blobFilePattern = regexp.MustCompile(`^blobs/[a-z0-9]+\.[0-9a-f]+$`)

// ExtractArchive unpacks an Open Component Model transport archive, a tar or tar.gz
// file of registry content, for PushArchive. It writes only the index and the blobs,
// and fails beyond limit bytes in total.
func ExtractArchive(source io.Reader, into *os.Root, limit int64) (err error) {
	buffered := bufio.NewReader(source)
	source = buffered
	if magic, _ := buffered.Peek(2); string(magic) == "\x1f\x8b" {
		if source, err = gzip.NewReader(buffered); err != nil {
			return archiveError("%v", err)
		}
	}
	if err := into.MkdirAll("blobs", 0o700); err != nil {
		return err
	}
	members := tar.NewReader(source)
	remaining := limit
	for {
		header, err := members.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return archiveError("%v", err)
		}
		remaining -= max(header.Size, 0)
		if remaining < 0 {
			return archiveError("the content exceeds the limit of %d bytes", limit)
		}
		name := path.Clean(header.Name)
		if header.Typeflag != tar.TypeReg || name != archiveIndex && !blobFilePattern.MatchString(name) {
			continue
		}
		file, err := into.Create(name)
		if err != nil {
			return err
		}
		_, err = io.CopyN(file, members, header.Size)
		if err := errors.Join(err, file.Close()); err != nil {
			return archiveError("%s: %v", name, err)
		}
	}
}
