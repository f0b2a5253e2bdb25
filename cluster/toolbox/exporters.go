package toolbox

import (
	"context"
	"io"
)

var kubeStateMetrics = set{
	name:     "kube-state-metrics",
	module:   "cluster/tools/kube-state-metrics",
	contents: "kube-state-metrics; this happens once",
	programs: []string{"k8s.io/kube-state-metrics/v2"},
	flags:    buildFlags("-s -w"),
}

// KubeStateMetrics returns the directory of the binary "kube-state-metrics". It needs a checkout.
func KubeStateMetrics(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return kubeStateMetrics.cached(ctx, root, progress)
}
