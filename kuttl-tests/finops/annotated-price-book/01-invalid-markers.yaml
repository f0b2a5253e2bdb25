# A label or a different spelling has no effect.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: labelled
  namespace: prices
  labels: {finops.stakater.com/active: "true"}
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "2"
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: capitalized
  namespace: prices
  annotations: {finops.stakater.com/active: "True"}
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "3"
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: number
  namespace: prices
  annotations: {finops.stakater.com/active: "1"}
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "4"
