# The working set of each pod, from the kubelet's cAdvisor.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: memory
spec:
  displayName: Memory
  unit: GiB-Hours
  prometheus:
    type: Gauge
    # The working set carries its own timestamps, so it lingers for five minutes
    # after a pod ends. The start time does not, and disappears at the next scrape.
    query: |
      sum by (namespace, pod) (
        max by (namespace, pod, id) (container_memory_working_set_bytes{namespace!="", pod!="", container="", image=""})
        and on (id) container_start_time_seconds{pod!="", container="", image=""}
      )
    divisor: "1073741824"
    healthQuery: up{job="kubelet", metrics_path="/metrics/cadvisor"} == 1
