# The larger of each pod's CPU request and the CPU time that it used, per hour.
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
    # The sum of a pod's containers and sidecars, or its largest init container if that is more, while
    # it runs or initializes. The outer max also counts a pod once while another replaces it.
    minimumQuery: |
      max by (namespace, pod) (
        (
          sum by (namespace, pod, uid) (max by (namespace, pod, uid, container) (
            kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
            or (
              kube_pod_init_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
              and on (namespace, pod, uid, container) kube_pod_init_container_info{restart_policy="Always", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
            )
          ))
          or kube_pod_init_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
        )
        and on (namespace, pod, uid) (
          kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
          or (
            kube_pod_init_container_status_running{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
            and on (namespace, pod, uid) kube_pod_status_phase{phase="Pending", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
          )
        )
      )
    ignoreLabels: [replica] # Marks a Prometheus replica; prometheus_replica is always ignored.
    divisor: "3600"
    # Without cAdvisor or kube-state-metrics, the result is empty and hours are doubtful.
    healthQuery: |
      up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
      and on () max_over_time(up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"}[5m]) == 1
---
# The larger of each pod's memory request and its working set, per minute.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: memory
spec:
  displayName: Memory
  unit: GiB-Hours
  prometheus:
    type: Gauge
    # The first part is the query of ../meters/memory.yaml, which explains it. The label
    # basis keeps "or" from dropping the request of a pod that has both.
    query: |
      max by (namespace, pod) (
        label_replace(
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
          ),
          "basis", "use", "", ""
        )
        or
        max by (namespace, pod) (
          (
            sum by (namespace, pod, uid) (max by (namespace, pod, uid, container) (
              kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
              or (
                kube_pod_init_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
                and on (namespace, pod, uid, container) kube_pod_init_container_info{restart_policy="Always", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
              )
            ))
            or kube_pod_init_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
          )
          and on (namespace, pod, uid) (
            kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
            or (
              kube_pod_init_container_status_running{job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
              and on (namespace, pod, uid) kube_pod_status_phase{phase="Pending", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
            )
          )
        )
      )
    divisor: "1073741824"
    healthQuery: |
      up{job=~"kubelet|(kubernetes-nodes-|integrations/kubernetes/)?cadvisor", metrics_path=~"|.*/cadvisor", instance!~".*:metrics"} == 1
      and on () max_over_time(up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"}[5m]) == 1
---
# The requested size of bound PersistentVolumeClaims, by StorageClass.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: storage
spec:
  displayName: Block storage
  unit: GiB-Hours
  prometheus:
    type: Gauge
    # topk keeps one series per claim, however many replicas report it, and group sets its value to 1.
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
# NVIDIA GPUs that running pods hold, by model. GPU Feature Discovery labels the
# nodes, and kube-state-metrics needs
#   --metric-labels-allowlist=nodes=[nvidia.com/gpu.product]
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: gpu
spec:
  displayName: GPU
  unit: GPU-Hours
  prometheus:
    type: Gauge
    # The last "or" keeps the GPUs of a node without the label, without a class.
    # topk keeps one series per node while its labels change, and group sets its value to 1.
    query: |
      sum by (namespace, pod, model) (
        (
          max by (namespace, pod, uid, container, node) (kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
          and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        )
        * on (node) group_left (model) topk by (node) (1, group by (node, model) (
          label_replace(kube_node_labels{label_nvidia_com_gpu_product!="", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}, "model", "$1", "label_nvidia_com_gpu_product", "(.+)")
          or on (node) group by (node) (kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        ))
      )
    classLabel: model
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
