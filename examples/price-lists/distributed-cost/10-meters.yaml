# The requests of running pods.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu-requests
spec:
  displayName: CPU requests
  unit: Core-Hours
  prometheus:
    type: Gauge
    query: |
      sum by (namespace) (
        max by (namespace, pod, uid, container) (kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
      )
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: memory-requests
spec:
  displayName: Memory requests
  unit: GiB-Hours
  prometheus:
    type: Gauge
    query: |
      sum by (namespace) (
        max by (namespace, pod, uid, container) (kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
      )
    divisor: "1073741824"
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
