# This policy assumes the default ports. Add yours if they differ.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: finops-operator-billing-api
  namespace: finops-operator-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: finops-billing-api
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: # No selector matches the API server.
        - {port: 9444, protocol: TCP} # For older pods during an upgrade, and for previous-ports.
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
