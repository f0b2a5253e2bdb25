package postgres

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// An entry is a file or a subdirectory of a data directory.
type entry struct {
	path    string // Relative to the data directory.
	isDir   bool
	content []byte
}

// pristine keeps the output of initdb for each installation. A run of the end-to-end
// tests starts a server per test case, and a copy takes a tenth of initdb's CPU time.
var pristine = struct {
	mu      sync.Mutex
	entries map[Binaries][]entry
}{entries: map[Binaries][]entry{}}

// createData creates a data directory that no server has used.
func (s *Server) createData(ctx context.Context) error {
	pristine.mu.Lock()
	defer pristine.mu.Unlock()
	if entries, ok := pristine.entries[s.Binaries]; ok {
		return s.writeData(entries)
	}
	cmd := process.Command(ctx, s.Binaries.Path("initdb"), "--pgdata="+s.data(), "--username=postgres",
		"--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync", "--no-instructions")
	cmd.Dir = s.dir
	cmd.SysProcAttr.Credential = s.account
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot initialise PostgreSQL with %s: %w\n%s", cmd.Path, err, out)
	}
	entries, err := readData(os.DirFS(s.data()))
	if err != nil {
		return fmt.Errorf("cannot read the new data directory: %w", err)
	}
	pristine.entries[s.Binaries] = entries
	return nil
}

// readData returns all entries, each directory before its content.
func readData(data fs.FS) ([]entry, error) {
	var entries []entry
	err := fs.WalkDir(data, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		e := entry{path: path, isDir: d.IsDir()}
		if !e.isDir {
			e.content, err = fs.ReadFile(data, path)
		}
		entries = append(entries, e)
		return err
	})
	return entries, err
}

func (s *Server) writeData(entries []entry) error {
	for _, e := range entries {
		if err := s.writeEntry(e); err != nil {
			return fmt.Errorf("cannot create the data directory: %w", err)
		}
	}
	return nil
}

func (s *Server) writeEntry(e entry) (err error) {
	path := filepath.Join(s.data(), e.path)
	if e.isDir {
		err = os.Mkdir(path, 0o700)
	} else {
		err = os.WriteFile(path, e.content, 0o600)
	}
	if err != nil {
		return err
	}
	return s.chown(path)
}

// chown gives a file to the server's user.
func (s *Server) chown(path string) error {
	if s.account == nil {
		return nil
	}
	if err := os.Chown(path, int(s.account.Uid), int(s.account.Gid)); err != nil {
		return fmt.Errorf("cannot chown %q to the server's user: %w", path, err)
	}
	return nil
}
