package constructor

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// archive returns the files below dir as a tar archive without times and owners. Their
// names start with prefix. include and exclude have patterns as in .helmignore; an empty
// include selects all files.
func archive(dir, prefix string, include, exclude []string) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	exclude = append([]string{".git"}, exclude...)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, file fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if name == "." {
			return nil
		}
		switch skip, err := skipped(include, exclude, name, file.IsDir()); {
		case skip && file.IsDir():
			return fs.SkipDir
		case err != nil || skip || file.IsDir():
			return err
		case !file.Type().IsRegular(): // A link could publish a file from outside dir.
			return fmt.Errorf("%s is a link or a special file: copy or exclude it", name)
		}
		data, err := readFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if out.Len()+len(data) > maxInputBytes {
			return errTooLarge
		}
		if err := w.WriteHeader(&tar.Header{Name: path.Join(prefix, name), Mode: 0o644, Size: int64(len(data))}); err != nil {
			return err
		}
		_, err = w.Write(data)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("directory %s: %w", dir, errors.Join(err, w.Close()))
	}
	if out.Len() == 0 {
		return nil, fmt.Errorf("directory %s: it has no files", dir)
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("directory %s: %w", dir, err)
	}
	return out.Bytes(), nil
}

// skipped reports whether a name is excluded, or is a file that is not included by its own
// name or that of a directory above it.
func skipped(include, exclude []string, name string, isDir bool) (bool, error) {
	skip, err := matchesAny(exclude, name, isDir)
	if err != nil {
		return false, err
	}
	if skip || isDir || len(include) == 0 {
		return skip, nil
	}
	for at := name; at != "."; at = path.Dir(at) {
		included, err := matchesAny(include, at, at != name)
		if err != nil {
			return false, err
		}
		if included {
			return false, nil
		}
	}
	return true, nil
}

// matchesAny matches a pattern with a slash against the whole name, and others against its
// last element. A trailing slash matches only directories.
func matchesAny(patterns []string, name string, isDir bool) (bool, error) {
	for _, pattern := range patterns {
		glob, onlyDirs := strings.CutSuffix(pattern, "/")
		subject := name
		if !strings.Contains(glob, "/") {
			subject = path.Base(name)
		}
		matches, err := path.Match(strings.TrimPrefix(path.Clean(glob), "/"), subject)
		if err != nil || strings.HasPrefix(glob, "!") || strings.Contains(glob, "**") {
			return false, fmt.Errorf("the pattern %q is not supported: use a shell pattern without ! and **", pattern)
		}
		if matches && (isDir || !onlyDirs) {
			return true, nil
		}
	}
	return false, nil
}

// compress writes gzip at level 0, whose bytes do not depend on the Go release. Otherwise
// a newer solarctl would see an unchanged component as different content.
func compress(data []byte) ([]byte, error) {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.NoCompression) // The level is valid.
	_, err := w.Write(data)
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}
