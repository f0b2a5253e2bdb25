# One Target per cluster.
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Target
metadata:
  name: edge-1
  labels: {fleet: edge, stage: canary}
spec:
  renderRegistryRef: {name: site}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Target
metadata:
  name: edge-2
  labels: {fleet: edge, stage: production}
spec:
  renderRegistryRef: {name: site}
