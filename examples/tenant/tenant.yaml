# An example team that runs a web shop.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    # Charges are grouped by this label's value at the time of the charge.
    stakater.com/tenant: acme
  annotations:
    # The team's other namespaces, comma-separated. policy.yaml enforces the list.
    platform.example.org/workload-namespaces: payments
---
apiVersion: platform.example.org/v1
kind: Tenant
metadata:
  name: acme
  namespace: shop
spec:
  team: storefront
  plan: standard
  # The whole payments namespace, and the shop's cart.
  workloads:
    - namespace: payments
    - {namespace: shop, resourceType: Deployment, name: cart}
