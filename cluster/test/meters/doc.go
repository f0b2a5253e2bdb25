// Package meters tests the example meters on real exporters: the kubelet's cAdvisor and kube-state-metrics.
package meters
