# These policies assume the default ports: 443 or 6443 for the API server, 5432
# for PostgreSQL, 9003 or 9090 (proxy) for OpenCost, and 9090 for Prometheus. Add
# yours if they differ.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: finops-operator-controller-manager
  namespace: finops-operator-system
spec:
  podSelector:
    matchLabels:
      control-plane: controller-manager
      app.kubernetes.io/name: finops-operator
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: # webhooks (no selector matches the API server) and authenticated metrics
        - {port: 9443, protocol: TCP} # For older pods during an upgrade, and for previous-ports.
        - {port: 8443, protocol: TCP}
        - {port: 10250, protocol: TCP}
  egress:
    - ports: # DNS; OpenShift's DNS pods listen on 5353
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    - ports: # the API server
        - {port: 443, protocol: TCP}
        - {port: 6443, protocol: TCP}
    - ports: # PostgreSQL
        - {port: 5432, protocol: TCP}
    - ports: # Prometheus
        - {port: 9090, protocol: TCP}
---
# Collector pods accept no ingress.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: finops-operator-collectors
  namespace: finops-operator-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: finops-operator
  policyTypes: [Ingress, Egress]
  egress:
    - ports: # DNS; OpenShift's DNS pods listen on 5353
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    - ports: # the API server
        - {port: 443, protocol: TCP}
        - {port: 6443, protocol: TCP}
    - ports: # PostgreSQL
        - {port: 5432, protocol: TCP}
    - ports: # OpenCost and Prometheus
        - {port: 9003, protocol: TCP}
        - {port: 9090, protocol: TCP}
    - ports: # SMTP, for a MonthClose CostJob
        - {port: 25, protocol: TCP}
        - {port: 465, protocol: TCP}
        - {port: 587, protocol: TCP}
