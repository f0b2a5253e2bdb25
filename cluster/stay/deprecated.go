// Package stay manages the state directories that "harness attach" reads.
//
// Deprecated: State directories are internal to the harness. Use its commands.
package stay

import "github.com/provider-finops/provider-finops/cluster/internal/statedir"

// CreateDir creates _output/<kind>-<owner> and returns its path.
func CreateDir(root, kind, owner string) (string, error) {
	return statedir.CreateDir(root, kind, owner)
}

// Begin calls Clean and creates the state directory of this process.
func Begin(root, kind string) (string, error) { return statedir.Begin(root, kind) }

// Publish makes a cluster available to Attach.
func Publish(dir string, variables, programs []string) error {
	return statedir.Publish(dir, variables, programs)
}

// Attach returns the shell script of the running cluster whose directory starts with name.
func Attach(root, name string) (string, error) { return statedir.Attach(root, name) }

// Clean removes the directories of killed clusters and of failed runs of a kind.
func Clean(root, kind string) error { return statedir.Clean(root, kind) }

// Quote shell-quotes a value.
func Quote(value string) string { return statedir.Quote(value) }

// Folder calls CreateDir.
func Folder(root, kind, owner string) (string, error) { return CreateDir(root, kind, owner) }

// Offer calls Publish.
func Offer(dir string, variables, programs []string) error { return Publish(dir, variables, programs) }
