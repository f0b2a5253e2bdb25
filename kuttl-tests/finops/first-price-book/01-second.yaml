# Create a newer PriceBook in another namespace.
apiVersion: v1
kind: Namespace
metadata: {name: others}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tariff-b
  namespace: others
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "9"
