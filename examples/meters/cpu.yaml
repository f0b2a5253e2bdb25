# CPU time as the kernel counts it, from the kubelet's cAdvisor. Keep its metric
# container_start_time_seconds: without it, a pod's first sample is not billed.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu
spec:
  displayName: CPU
  unit: Core-Hours
  prometheus:
    type: Counter
    # The pod's own cgroup, which has neither container nor image. It includes
    # all containers and survives their restarts.
    query: container_cpu_usage_seconds_total{namespace!="", pod!="", container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
    ignoreLabels: [replica] # Marks a Prometheus replica; prometheus_replica is always ignored.
    divisor: "3600"
    healthQuery: up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
