# Only the annotation with the exact value "true" activates a PriceBook.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: current
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "1"
