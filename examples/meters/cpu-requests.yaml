# CPU that running pods request. The class is spot on spot nodes, and otherwise the
# node pool. These are Karpenter's node labels; kube-state-metrics needs
#   --metric-labels-allowlist=nodes=[karpenter.sh/capacity-type,karpenter.sh/nodepool]
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu-requests
spec:
  displayName: Reserved CPU
  unit: Core-Hours
  prometheus:
    type: Gauge
    # The last "or" keeps the requests on a node without these labels, without a class.
    # topk keeps one series per node while its labels change, and group sets its value to 1.
    query: |
      sum by (namespace, pod, pool) (
        (
          max by (namespace, pod, uid, container, node) (kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
          and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
        )
        * on (node) group_left (pool) topk by (node) (1, group by (node, pool) (
          label_replace(kube_node_labels{label_karpenter_sh_capacity_type="spot", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}, "pool", "spot", "", "")
          or on (node) label_replace(kube_node_labels{label_karpenter_sh_nodepool!="", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"}, "pool", "$1", "label_karpenter_sh_nodepool", "(.+)")
          or on (node) group by (node) (kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        ))
      )
    classLabel: pool
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
