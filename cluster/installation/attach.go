package installation

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/internal/plugin"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

// Publish writes the shell script that "harness attach" prints to point kubectl,
// psql and harness at this cluster. controlURL is the address of the harness's
// HTTP API (see package control). Options.Dir must come from statedir.CreateDir and
// contain the kubectl plugin.
func (i *Installation) Publish(controlURL string) error {
	variables := []string{"OPENCOST=" + i.Testbed.OpenCost}
	if url := i.Testbed.Prometheus; url != "" {
		variables = append(variables, prometheus.Variable+"="+url, prometheus.ProviderVariable+"="+url)
	}
	return i.PublishAt(i.dir, i.Testbed.Kubeconfig, i.Psql.DSN, controlURL, variables...)
}

// PublishAt is like Publish for a cluster that the host reaches through forwarded
// ports. variables are further NAME=value pairs.
func (i *Installation) PublishAt(stateDir, kubeconfig, dsn, controlURL string, variables ...string) error {
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	plugins, err := plugin.Wrap(stateDir, stateDir)
	if err != nil {
		return err
	}
	return statedir.Publish(stateDir, slices.Concat(variables, plugin.Variables(dsn), []string{
		"KUBECONFIG=" + kubeconfig, "KUBECACHEDIR=" + testbed.KubectlCache(kubeconfig), "DSN=" + dsn, control.Variable + "=" + controlURL,
	}), []string{plugins, i.Testbed.Tools.Dir, filepath.Dir(i.Psql.Path), filepath.Dir(harness)})
}
