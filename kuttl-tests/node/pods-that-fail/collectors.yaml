# A Secret that does not belong to the CostJob is used and never written. It comes
# first, or the controller would create its own.
apiVersion: v1
kind: Secret
metadata: {name: charges-costjob-secret, namespace: finops-operator-system}
stringData:
  POSTGRES_CONNECTION_STRING: postgres://finops@127.0.0.1:1/finops
---
# Short timeouts make the collectors fail quickly.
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
  databaseInitTimeout: 5s
  openCostFetchTimeout: 5s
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
  databaseInitTimeout: 5s
