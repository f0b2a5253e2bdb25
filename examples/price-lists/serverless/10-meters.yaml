# What running pods request. A gauge gives unit-hours, so the factor 3600 gives seconds.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: vcpu-seconds
spec:
  displayName: vCPU
  unit: vCPU-Seconds
  prometheus:
    type: Gauge
    query: |
      3600 * sum by (namespace, pod) (
        max by (namespace, pod, uid, container) (kube_pod_container_resource_requests{resource="cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
      )
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
---
# A GB is 10^9 bytes.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: gb-seconds
spec:
  displayName: Memory
  unit: GB-Seconds
  prometheus:
    type: Gauge
    query: |
      3600 * sum by (namespace, pod) (
        max by (namespace, pod, uid, container) (kube_pod_container_resource_requests{resource="memory", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
        and on (namespace, pod, uid) kube_pod_status_phase{phase="Running", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"} == 1
      )
    divisor: "1000000000"
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
