package billing

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// writeFileAtomically replaces path with the output of write, or leaves it as it is
// on any error. An existing file keeps its permissions, and a symbolic link to one is
// followed. A pipe or device cannot be replaced, so it is written directly.
func writeFileAtomically(path string, write func(io.Writer) error) error {
	target := path
	mode := fs.FileMode(0o666) // Reduced by the umask.
	existing, err := os.Stat(path)
	if err == nil {
		if !existing.Mode().IsRegular() {
			return writeSpecialFile(path, write)
		}
		mode = existing.Mode().Perm()
		target, err = filepath.EvalSymlinks(path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return cannotWrite(path, err)
	}

	// Renaming is atomic only within a file system.
	temporary := filepath.Join(filepath.Dir(target), ".finops-"+rand.Text()+".tmp")
	file, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode) //nolint:gosec // The user chooses the path.
	if err != nil {
		return cannotWrite(path, err)
	}
	defer func() {
		_ = file.Close()
		_ = os.Remove(temporary)
	}() // Neither has an effect after the rename.
	if existing != nil {
		_ = file.Chmod(mode) // Restores what the umask removed, if the file system has permissions.
	}
	if err := write(file); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return cannotWrite(path, err)
	}
	if err := file.Close(); err != nil {
		return cannotWrite(path, err)
	}
	if err := os.Rename(temporary, target); err != nil {
		return cannotWrite(path, err)
	}
	return nil
}

func writeSpecialFile(path string, write func(io.Writer) error) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0) //nolint:gosec // The user chooses the path.
	if err != nil {
		return cannotWrite(path, err)
	}
	return cmp.Or(write(file), file.Close())
}

// cannotWrite reports an error of package os under the user's path, not the temporary one.
func cannotWrite(path string, err error) error {
	return fmt.Errorf("cannot write %s: %w; name a file in a writable directory, such as --file costs.csv", path, cmp.Or(errors.Unwrap(err), err))
}
