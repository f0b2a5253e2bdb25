package process

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const tempDirPrefix = "finops-"

// TempDir creates a temporary directory named after this process. The caller
// removes it; CleanTempDirs does so if the process is killed.
func TempDir(kind string) (string, error) {
	owner, err := Self()
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", tempDirPrefix+kind+"-"+owner.String()+"-")
	if err != nil {
		return "", fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	return dir, nil
}

// CleanTempDirs removes the TempDir directories of processes that have exited.
func CleanTempDirs() error {
	dirs, err := filepath.Glob(filepath.Join(os.TempDir(), tempDirPrefix+"*-*-*-*-*"))
	if err != nil {
		return fmt.Errorf("cannot list temporary directories: %w", err)
	}
	var failed error
	for _, dir := range dirs {
		if owner, ok := tempDirOwner(filepath.Base(dir)); ok && !owner.Alive() {
			failed = errors.Join(failed, os.RemoveAll(dir))
		}
	}
	return failed
}

// tempDirOwner parses the owner from the name of a TempDir directory.
func tempDirOwner(name string) (Owner, bool) {
	parts := strings.Split(name, "-")
	if len(parts) != 6 { // finops-<kind>-<pid>-<start time>-<namespace>-<random>.
		return Owner{}, false
	}
	owner, err := ParseOwner(strings.Join(parts[2:5], "-"))
	return owner, err == nil
}
