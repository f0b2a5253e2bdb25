# Admits the allocation collector to OpenCost. Apply it only if another NetworkPolicy
# already selects OpenCost: on its own it blocks all other clients, such as Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-finops-collectors
  namespace: opencost
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: opencost
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: finops-operator-system # The CostJob's namespace.
          podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: finops-operator
      ports:
        - port: 9003 # Or the port of a proxy in front of OpenCost.
