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
            max by (namespace, id) (container_memory_working_set_bytes{namespace!="", pod!="", container="", image=""})
            and on (id) container_start_time_seconds{pod!="", container="", image=""}
          )
          or sum by (namespace, resource) (
            max by (namespace, pod, uid, container, resource) (kube_pod_container_resource_requests{resource="memory"})
            and on (namespace, pod, uid) kube_pod_status_phase{phase="Running"} == 1
          )
        ), "part", "memory", "", "")
        or clamp_min(sum by (namespace) (
          max by (namespace, pod, uid, container, resource) (
            kube_pod_container_resource_requests{resource="cpu"} * 4096 * 2^20
            or kube_pod_container_resource_requests{resource="memory"} * -1
          )
          and on (namespace, pod, uid) kube_pod_status_phase{phase="Running"} == 1
        ), 0)
      ), 128 * 2^20)
    divisor: "1048576"
    healthQuery: up{job="kube-state-metrics"} == 1 and on () up{job="kubelet", metrics_path="/metrics/cadvisor"} == 1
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
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_resource_requests_storage_bytes)
          and on (namespace, persistentvolumeclaim) kube_persistentvolumeclaim_status_phase{phase="Bound"} == 1
        )
        * on (namespace, persistentvolumeclaim) group_left (storageclass)
          topk by (namespace, persistentvolumeclaim) (1, kube_persistentvolumeclaim_info)
      )
    classLabel: storageclass
    divisor: "1073741824"
    healthQuery: up{job="kube-state-metrics"} == 1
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
        group by (namespace, uid) (kube_service_spec_type{type="LoadBalancer"})
        and on (namespace, uid) kube_service_status_load_balancer_ingress
      )
    healthQuery: up{job="kube-state-metrics"} == 1
