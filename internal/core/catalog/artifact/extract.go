package artifact

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// The limits of an archive.
const (
	MaxBytes = 32 << 20 // The total size of its files.
	MaxFiles = 2000
	// MaxArchiveBytes adds room for headers, directories and padding.
	MaxArchiveBytes = MaxBytes + 8<<20
)

// ErrTooLarge reports content beyond MaxBytes.
var ErrTooLarge = fmt.Errorf("the content exceeds the limit of %d MiB unpacked", MaxBytes>>20)

// IsArchive reports whether data starts like a tar or gzip file.
func IsArchive(data []byte) bool {
	const magicOffset = 257
	magic := data[min(len(data), magicOffset):]
	return IsGzip(data) || bytes.HasPrefix(magic, []byte("ustar\x00")) || bytes.HasPrefix(magic, []byte("ustar  \x00"))
}

// IsGzip reports whether data starts like a gzip file.
func IsGzip(data []byte) bool { return bytes.HasPrefix(data, []byte{0x1f, 0x8b}) }

// Extract reads an untrusted tar or tar.gz archive into memory. It rejects links,
// paths outside the archive, duplicate paths and content beyond the limits.
func Extract(data []byte) (Files, error) { return extract(data, "") }

// ExtractFile is like Extract for one file. The others do not count towards MaxFiles.
func ExtractFile(data []byte, name string) ([]byte, error) {
	files, err := extract(data, name)
	if err != nil {
		return nil, err
	}
	if files[name] == nil {
		return nil, fmt.Errorf("the archive has no file %q", name)
	}
	return files[name], nil
}

// extract reads the file named only, or all files if that is empty.
func extract(data []byte, only string) (Files, error) {
	stream := &io.LimitedReader{R: bytes.NewReader(data), N: MaxArchiveBytes + 1}
	if IsGzip(data) {
		unzipped, err := gzip.NewReader(stream.R)
		if err != nil {
			return nil, damaged(err)
		}
		stream.R = unzipped
	}
	files, err := readFiles(tar.NewReader(stream), only)
	if err == nil {
		// The gzip checksum follows the end of the tar archive.
		if _, err = io.Copy(io.Discard, stream); err != nil {
			err = damaged(err)
		}
	}
	if stream.N == 0 {
		return nil, ErrTooLarge
	}
	return files, err
}

func readFiles(archive *tar.Reader, only string) (Files, error) {
	files := Files{}
	remaining := int64(MaxBytes)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files, nil
		} else if err != nil {
			return nil, damaged(err)
		}
		name := path.Clean(header.Name)
		switch {
		case header.Typeflag == tar.TypeXGlobalHeader: // Written by git archive.
			continue
		case path.IsAbs(name) || slices.Contains(strings.Split(header.Name, "/"), ".."):
			return nil, fmt.Errorf(`archive entry %.128q must be a relative path without ".."`, header.Name)
		case header.Typeflag == tar.TypeDir || only != "" && name != only:
			continue
		case header.Typeflag != tar.TypeReg:
			return nil, fmt.Errorf("archive entry %.128q must be a regular file, not a link or device", name)
		case files[name] != nil:
			return nil, fmt.Errorf("archive entry %.128q occurs twice", name)
		case len(files) == MaxFiles:
			return nil, fmt.Errorf("the archive exceeds the limit of %d files", MaxFiles)
		case header.Size > remaining:
			return nil, ErrTooLarge
		}
		remaining -= header.Size
		files[name] = make([]byte, header.Size)
		if _, err := io.ReadFull(archive, files[name]); err != nil {
			return nil, damaged(err)
		}
	}
}

func damaged(err error) error { return fmt.Errorf("not a valid tar or tar.gz archive: %w", err) }
