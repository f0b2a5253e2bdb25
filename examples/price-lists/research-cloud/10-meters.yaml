# A unit is 1 core and 4 GiB. A running pod without GPUs counts as its larger ratio
# of request to unit size.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu-units
spec:
  displayName: CPU service units
  unit: Unit-Hours
  prometheus:
    type: Gauge
    query: |
      max by (namespace, pod) (
        sum by (namespace, pod, uid, resource) (
          max by (namespace, pod, uid, container, resource) (
            kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
            or kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} / (4 * 2^30)
          )
        )
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        unless on (namespace, pod, uid) kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} > 0
      )
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
---
# A unit is 1 GPU with 24 cores and 74 GiB (A100), or 124 cores and 360 GiB (H100). A
# running pod with GPUs counts as its largest ratio, rounded up; 1e-9 absorbs
# floating-point error. Other models have no class, and are reported as unrated.
# GPU Feature Discovery labels the nodes, and kube-state-metrics needs
#   --metric-labels-allowlist=nodes=[nvidia.com/gpu.product]
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: gpu-units
spec:
  displayName: GPU service units
  unit: Unit-Hours
  prometheus:
    type: Gauge
    query: |
      ceil(max by (namespace, pod, model) (
        sum by (namespace, pod, uid, resource, model) (
          max by (namespace, pod, uid, container, resource, model) (
            label_replace(
              (
                kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
                or kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} / 24
                or kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} / (74 * 2^30)
              ) and on (node) kube_node_labels{label_nvidia_com_gpu_product=~"NVIDIA-A100-.*", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"},
              "model", "A100", "", ""
            )
            or on (namespace, pod, uid) label_replace(
              (
                kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
                or kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} / 124
                or kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} / (360 * 2^30)
              ) and on (node) kube_node_labels{label_nvidia_com_gpu_product=~"NVIDIA-H100-.*", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"},
              "model", "H100", "", ""
            )
            or on (namespace, pod, uid) kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}
          )
        )
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        and on (namespace, pod, uid) kube_pod_container_resource_requests{resource="nvidia_com_gpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} > 0
      ) - 1e-9)
    classLabel: model
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
---
# The storage that a namespace may claim, whether it does or not.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: storage-quota
spec:
  displayName: Storage quota
  unit: TiB-Hours
  prometheus:
    type: Gauge
    query: max by (namespace) (kube_resourcequota{type="hard", resource="requests.storage", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
    divisor: "1099511627776"
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
