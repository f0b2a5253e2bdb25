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
