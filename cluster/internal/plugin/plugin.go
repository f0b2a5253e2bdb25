// Package plugin connects "kubectl finops" to the database and the simulated
// clock of a test cluster.
package plugin

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
)

// Variables returns the environment that selects the test cluster's database. The
// empty values reset settings that the user's shell may have for another one.
func Variables(dsn string) []string {
	return []string{"POSTGRES_CONNECTION_STRING=" + dsn, "FINOPS_DB_SCHEMA=", "CLUSTER_ID=", "OPENCOST_AGGREGATE="}
}

// wrapper asks for the clock offset on every call, because test steps change it.
const wrapper = `#!/bin/sh
harness=%s plugin=%s
test -x "$plugin" || { echo "kubectl-finops is not installed: put it beside provider-finops or on PATH" >&2; exit 1; }
offset=$("$harness" clock-offset) || exit
exec "$plugin" --clock-offset="$offset" "$@"
`

// Wrap returns a new directory under dir to put on PATH. Its kubectl-finops runs
// the one in the directory programs at the simulated time.
func Wrap(dir, programs string) (string, error) {
	harness, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("cannot find the harness executable: %w", err)
	}
	bin := filepath.Join(dir, "plugins")
	script := fmt.Appendf(nil, wrapper, statedir.Quote(harness), statedir.Quote(filepath.Join(programs, project.PluginName)))
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return "", fmt.Errorf("cannot set up kubectl finops: %w", err)
	}
	if err := os.WriteFile(filepath.Join(bin, project.PluginName), script, 0o755); err != nil {
		return "", fmt.Errorf("cannot set up kubectl finops: %w", err)
	}
	return bin, nil
}
