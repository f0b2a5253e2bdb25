# A percent PriceBook can be elected but prices nothing. OpenCost keeps the
# previous document, and metered Offerings wait for a currency PriceBook.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: v1
kind: Namespace
metadata: {name: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: money
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.5"
