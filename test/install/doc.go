// Package install checks the Helm chart and the Crossplane manifest against the
// plain manifests, without a cluster.
package install
