package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// built holds the programs that the tests share.
var built struct {
	sync.Mutex

	dir string
}

func TestMain(m *testing.M) {
	var err error
	if built.dir, err = os.MkdirTemp("", "compat-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer func() { _ = os.RemoveAll(built.dir) }()
	m.Run()
}

// binary returns the path of a program of the source tree, which it builds once.
func binary(t *testing.T, name string) string {
	t.Helper()
	built.Lock()
	defer built.Unlock()
	path := filepath.Join(built.dir, name)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	var temporary string
	switch {
	case name == "provider" && *source == "":
		temporary = providertest.Binary(t)
	case name == "harness":
		temporary = providertest.Build(t, sourceRoot(t)+"/cluster", "./cmd/harness")
	default:
		temporary = providertest.Build(t, sourceRoot(t), "./cmd/"+name)
	}
	// If this process wrote the copy, a concurrent fork could keep it open and unexecutable.
	out, err := exec.Command("cp", temporary, path).CombinedOutput()
	if err != nil {
		t.Fatalf("cannot copy %s: %v\n%s", name, err, out)
	}
	return path
}
