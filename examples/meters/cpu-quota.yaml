# The CPU that a namespace's ResourceQuota lets it request, whether it does or not.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cpu-quota
spec:
  displayName: CPU quota
  unit: Core-Hours
  prometheus:
    type: Gauge
    # The largest quota counts, so adding a narrow one cannot lower the bill.
    query: max by (namespace) (kube_resourcequota{type="hard", resource=~"cpu|requests\\.cpu", job=~"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"})
    healthQuery: up{job=~"(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints", service=~"|.*kube-state-metrics"} == 1
