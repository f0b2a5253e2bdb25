# Replaces ../cpu.yaml where the series of pods' own cgroups are dropped. It misses
# what a container uses after its last sample, at every restart, and without
# container_start_time_seconds also what it uses before its first.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu
spec:
  displayName: CPU
  unit: Core-Hours
  prometheus:
    type: Counter
    # The kubelet's /metrics/resource has the same metric, without an image.
    query: container_cpu_usage_seconds_total{namespace!="", pod!="", container!~"|POD", image!="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
    ignoreLabels: [replica] # Marks a Prometheus replica; prometheus_replica is always ignored.
    divisor: "3600"
    healthQuery: up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
