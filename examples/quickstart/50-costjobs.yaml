# Collect usage and compute charges hourly.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: allocations-hourly
  namespace: finops-operator-system
spec:
  type: ResourceCostCollection
  interval: 1h
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: charges-hourly
  namespace: finops-operator-system
spec:
  type: SubscriptionChargeCollection
  interval: 1h
