# Deleting the active PriceBook activates the annotated one, or else the newest.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: in-force
  namespace: prices
  annotations: {finops.stakater.com/active: "true"}
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "1"
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: plain
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "2"
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: asked-for
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "3"
