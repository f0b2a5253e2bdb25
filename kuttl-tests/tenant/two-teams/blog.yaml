apiVersion: platform.example.org/v1
kind: Tenant
metadata: {name: beta, namespace: blog}
spec:
  team: blog
  plan: standard
  workloads:
    - namespace: blog
