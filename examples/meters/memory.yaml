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
    # Without start times, a sample counts if it is from the node's latest scrape;
    # cAdvisor's timestamps are up to 30 seconds older than that.
    # The last part of id is the same in copies under a nested cgroup path.
    query: |
      sum by (namespace, pod) (
        max by (namespace, pod, cgroup) (label_replace(
          container_memory_working_set_bytes{namespace!="", pod!="", container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
          and on (id) (
            container_start_time_seconds{pod!="", container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
            or timestamp(container_memory_working_set_bytes{pod!="", container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"})
              > on (job, instance) group_left () max by (job, instance) (timestamp(up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"})) - 30
              unless on (job, instance) container_start_time_seconds{container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
          ),
          "cgroup", "$1", "id", ".*/(.+)"
        ))
      )
    divisor: "1073741824"
    healthQuery: up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
