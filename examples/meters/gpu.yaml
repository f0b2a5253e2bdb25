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
