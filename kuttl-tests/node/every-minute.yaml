# Run both collectors every minute with least-privilege ServiceAccounts.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: allocations
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-allocation-runner
spec:
  type: ResourceCostCollection
  interval: 1m
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: charges
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-charge-runner
spec:
  type: SubscriptionChargeCollection
  interval: 1m
