# Replaces ../memory.yaml where the series of pods' own cgroups are dropped. It misses
# memory that belongs to no running container, such as files that an init container
# left in a memory-backed volume.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: memory
spec:
  displayName: Memory
  unit: GiB-Hours
  prometheus:
    type: Gauge
    # The working set lingers for five minutes after a container ends, so a sample counts
    # only if it is from the node's latest scrape. cAdvisor's timestamps are up to
    # 30 seconds older than that.
    query: |
      sum by (namespace, pod) (
        max by (namespace, pod, container) (
          container_memory_working_set_bytes{namespace!="", pod!="", container!~"|POD", image!="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"}
          and on (id) timestamp(container_memory_working_set_bytes{pod!="", container!~"|POD", image!="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"})
            > on (job, instance) group_left () max by (job, instance) (timestamp(up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"})) - 30
        )
      )
    divisor: "1073741824"
    healthQuery: up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
