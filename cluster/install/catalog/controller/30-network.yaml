# This policy assumes port 443 or 6443 for the API server, and 443, 80 or 5000 for
# registries. Add yours if they differ.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: solar-catalog
  namespace: solar-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: solar-catalog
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
    - ports: # registries, their token services and their blob storage
        - {port: 443, protocol: TCP}
        - {port: 80, protocol: TCP}
        - {port: 5000, protocol: TCP}
