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
    # topk keeps one series per node while its labels change.
    query: |
      sum by (namespace, pod, pool) (
        (
          max by (namespace, pod, uid, container, node) (kube_pod_container_resource_requests{resource="cpu"})
          and on (namespace, pod, uid) kube_pod_status_phase{phase="Running"} == 1
        )
        * on (node) group_left (pool) topk by (node) (1,
          label_replace(kube_node_labels{label_karpenter_sh_capacity_type="spot"}, "pool", "spot", "", "")
          or on (node) label_replace(kube_node_labels{label_karpenter_sh_nodepool!=""}, "pool", "$1", "label_karpenter_sh_nodepool", "(.+)")
          or on (node) group by (node) (kube_pod_container_resource_requests{resource="cpu"})
        )
      )
    classLabel: pool
    healthQuery: up{job="kube-state-metrics"} == 1
