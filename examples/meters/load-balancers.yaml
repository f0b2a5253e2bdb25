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
