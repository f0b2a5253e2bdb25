# OpenCost is restarted only when its pricing document changes. Rapid edits are
# coalesced, and a failed restart is retried.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tariff
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.5"
