//go:build unix

package billing

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A failed write changes nothing, a pipe is written directly, and a write through a
// symbolic link replaces its target and keeps the permissions.
func TestWriteFileAtomically(t *testing.T) {
	dir := t.TempDir()
	file, link := filepath.Join(dir, "file"), filepath.Join(dir, "link")
	wantEqual(t, nil, errors.Join(os.WriteFile(file, []byte("old"), 0o600), os.Symlink("file", link)))
	write := func(path string, result error) {
		t.Helper()
		err := writeFileAtomically(path, func(w io.Writer) error {
			_, err := io.WriteString(w, "new")
			wantEqual(t, "old", directoryContents(t, dir)["file"])
			return errors.Join(err, result)
		})
		if !errors.Is(err, result) {
			t.Fatalf("got %v, want %v", err, result)
		}
	}

	write(file, io.ErrUnexpectedEOF)
	write(filepath.Join(dir, "absent"), io.ErrUnexpectedEOF)
	wantEqual(t, map[string]string{"file": "old", "link": "old"}, directoryContents(t, dir))

	pipe := filepath.Join(t.TempDir(), "pipe")
	wantEqual(t, nil, syscall.Mkfifo(pipe, 0o600))
	reader, err := os.OpenFile(pipe, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	wantEqual(t, nil, err)
	write(pipe, nil)
	piped, err := io.ReadAll(reader)
	wantEqual(t, nil, errors.Join(err, reader.Close()))
	wantEqual(t, "new", string(piped))

	write(link, nil)
	wantEqual(t, map[string]string{"file": "new", "link": "new"}, directoryContents(t, dir))
	if info, err := os.Stat(file); err != nil || info.Mode() != fs.FileMode(0o600) {
		t.Errorf("the file lost its permissions: %v, %v", info, err)
	}
}
