# Per namespace: the larger of memory use and request, plus any excess of 4,096 MiB per
# requested core over the requested memory, and at least 128 MiB while a pod runs.
# The working set lingers for five minutes after a pod ends; its start time does not.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: billed-memory
spec:
  displayName: Memory
  unit: MiB-Hours
  prometheus:
    type: Gauge
    query: |
      clamp_min(sum by (namespace) (
        label_replace(max by (namespace) (
          sum by (namespace) (
            max by (namespace, cgroup) (label_replace(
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
          or sum by (namespace, resource) (
            max by (namespace, pod, uid, container, resource) (kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
            and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
          )
        ), "part", "memory", "", "")
        or clamp_min(sum by (namespace) (
          max by (namespace, pod, uid, container, resource) (
            kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} * 4096 * 2^20
            or kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} * -1
          )
          and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        ), 0)
      ), 128 * 2^20)
    divisor: "1048576"
    # It returns the targets of both exporters, so that an outage of any one is noticed, and
    # nothing without working sets, because the query would then bill requests alone.
    healthQuery: |
      (
        up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
        or up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
      )
      and on () up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
      and on () count(container_memory_working_set_bytes{pod!="", container="", image="", job=~"|kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor"})
---
# The requested size of bound claims, by StorageClass.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: volumes
spec:
  displayName: Persistent storage
  unit: GiB-Hours
  prometheus:
    type: Gauge
    query: |
      sum by (namespace, storageclass) (
        (
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_resource_requests_storage_bytes{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
          and on (namespace, persistentvolumeclaim) kube_persistentvolumeclaim_status_phase{phase="Bound", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        )
        * on (namespace, persistentvolumeclaim) group_left (storageclass)
          topk by (namespace, persistentvolumeclaim) (1, group by (namespace, persistentvolumeclaim, storageclass) (
            kube_persistentvolumeclaim_info{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
          ))
      )
    classLabel: storageclass
    divisor: "1073741824"
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
---
# Services of type LoadBalancer, from when they have an address.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: load-balancers
spec:
  displayName: Load balancers
  unit: Hours
  prometheus:
    type: Gauge
    query: |
      count by (namespace) (
        group by (namespace, uid) (kube_service_spec_type{type="LoadBalancer", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        and on (namespace, uid) kube_service_status_load_balancer_ingress{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
      )
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
