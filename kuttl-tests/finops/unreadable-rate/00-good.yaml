# Admission rejects malformed rates. A rate that is too large makes the PriceBook
# not ready until fixed. It stays active, and OpenCost keeps the last valid
# document.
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
