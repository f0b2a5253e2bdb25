# Collect usage and compute charges hourly, with the least-privilege
# ServiceAccounts from cluster/install.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: allocations-hourly
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-allocation-runner
spec:
  type: ResourceCostCollection
  interval: 1h
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: charges-hourly
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-charge-runner
spec:
  type: SubscriptionChargeCollection
  interval: 1h
