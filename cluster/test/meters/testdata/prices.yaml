# One core-second costs 1.00.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: prices, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  customRates: [{meter: cpu, price: "3600"}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: cpu, namespace: default}
spec:
  pricing:
    customMeters: [{name: cpu}]
