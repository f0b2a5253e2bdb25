package series

import "strings"

const (
	keepPodCgroups = `keep cAdvisor's series with container="": in Grafana's k8s-monitoring chart, turn off ` +
		"clusterMetrics.cadvisor.metricsTuning.dropEmptyContainerLabels and dropEmptyImageLabels"

	keepLists = "Azure Monitor's default-targets-metrics-keep-list, or metricsTuning.includeMetrics in Grafana's k8s-monitoring chart"
)

// keepMetric says which setting keeps a metric that common setups drop.
func keepMetric(name string) string {
	switch {
	case name == "container_start_time_seconds":
		return "GKE's managed cAdvisor metrics lack it, so scrape the kubelets' /metrics/cadvisor there; elsewhere add it to " + keepLists
	case strings.HasPrefix(name, "container_"):
		return "scrape the kubelets' /metrics/cadvisor, and add it to " + keepLists
	case strings.HasPrefix(name, "kube_") && strings.HasSuffix(name, "_labels"):
		return "list the labels in kube-state-metrics's --metric-labels-allowlist (metricLabelsAllowlist in its chart), as in nodes=[karpenter.sh/nodepool]"
	case strings.HasPrefix(name, "kube_"):
		return "unless the cluster has no such object, check kube-state-metrics's --resources and --metric-allowlist, " +
			"and add it to the metricRelabeling of GKE's ClusterPodMonitoring, " + keepLists
	default:
		return "check its spelling, that its exporter is scraped, and that no relabeling drops it"
	}
}
