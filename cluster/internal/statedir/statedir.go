// Package statedir manages per-process state directories under _output, which "harness
// attach" uses to find a running cluster.
package statedir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// environment is the name of the shell script that Attach returns.
const environment = "environment"

// CreateDir creates the state directory _output/<kind>-<owner> and returns its
// path. owner is a process.Owner string.
func CreateDir(root, kind, owner string) (string, error) {
	dir := filepath.Join(output(root), kind+"-"+owner)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("cannot create the state directory: %w", err)
	}
	return dir, nil
}

// Begin removes the leftovers of earlier runs of a kind, like Clean, and creates the
// state directory of this process.
func Begin(root, kind string) (string, error) {
	if err := Clean(root, kind); err != nil {
		return "", err
	}
	owner, err := process.Self()
	if err != nil {
		return "", err
	}
	return CreateDir(root, kind, owner.String())
}

// Publish makes a cluster available to Attach. variables are NAME=value pairs, and
// programs are directories to add to PATH.
func Publish(dir string, variables, programs []string) error {
	var text strings.Builder
	for _, v := range variables {
		name, value, _ := strings.Cut(v, "=")
		_, _ = fmt.Fprintf(&text, "export %s=%s\n", name, Quote(value))
	}
	if len(programs) > 0 {
		_, _ = fmt.Fprintf(&text, "export PATH=%s:\"$PATH\"\n", Quote(strings.Join(programs, ":")))
	}
	// Write and rename, so that Attach never reads a partial file.
	file := filepath.Join(dir, environment)
	if err := os.WriteFile(file+".new", []byte(text.String()), 0o600); err != nil {
		return fmt.Errorf("cannot write the attach script: %w", err)
	}
	if err := os.Rename(file+".new", file); err != nil {
		return fmt.Errorf("cannot write the attach script: %w", err)
	}
	return nil
}

// Quote shell-quotes a value.
func Quote(value string) string { return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'" }

// Attach returns the shell script of the running cluster whose directory starts
// with name. It returns an error unless exactly one matches.
func Attach(root, name string) (string, error) {
	states, err := find(root)
	if err != nil {
		return "", err
	}
	var running, matching []stateDir
	for _, f := range states {
		if !f.published || !f.owner.Alive() {
			continue
		}
		running = append(running, f)
		if strings.HasPrefix(filepath.Base(f.dir), name) {
			matching = append(matching, f)
		}
	}
	switch {
	case len(running) == 0:
		return "", errors.New("cannot attach: no cluster is running; start one with \"make dev\", \"make node\", \"make crossplane\" or \"harness demo --keep\" in this directory")
	case len(matching) == 0:
		return "", fmt.Errorf("cannot attach to %q: no such cluster; running: %s", name, names(running))
	case len(matching) > 1:
		return "", fmt.Errorf("cannot attach: several clusters are running; specify one of %s", names(matching))
	}
	text, err := os.ReadFile(filepath.Join(matching[0].dir, environment))
	if err != nil {
		return "", fmt.Errorf("cannot attach: %w", err)
	}
	return string(text), nil
}

// Clean removes the directories of killed clusters, and the logs kept by failed
// runs of the given kind ("" means all kinds). It skips running processes.
func Clean(root, kind string) error {
	states, err := find(root)
	for _, f := range states {
		if ended := f.published || kind == "" || kind == f.kind; ended && !f.owner.Alive() {
			err = errors.Join(err, os.RemoveAll(f.dir))
		}
	}
	return err
}

// A stateDir is the directory of a current or past run.
type stateDir struct {
	dir, kind string
	owner     process.Owner
	published bool // Whether it has an attach script, which a clean shutdown removes.
}

func find(root string) ([]stateDir, error) {
	dirs, err := filepath.Glob(filepath.Join(output(root), "*-*-*-*"))
	if err != nil {
		return nil, fmt.Errorf("cannot list state directories: %w", err)
	}
	var found []stateDir
	for _, dir := range dirs {
		kind, text, _ := strings.Cut(filepath.Base(dir), "-")
		if owner, err := process.ParseOwner(text); err == nil { // Ignore unrelated directories.
			_, missing := os.Stat(filepath.Join(dir, environment))
			found = append(found, stateDir{dir, kind, owner, missing == nil})
		}
	}
	return found, nil
}

func names(states []stateDir) string {
	text := make([]string, 0, len(states))
	for _, f := range states {
		text = append(text, filepath.Base(f.dir))
	}
	slices.Sort(text)
	return strings.Join(text, ", ")
}

func output(root string) string { return filepath.Join(root, "_output") }
