# The first PriceBook becomes active automatically. OpenCost receives its rates
# and is restarted. A second PriceBook changes nothing.
apiVersion: v1
kind: Namespace
metadata: {name: prices}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: tariff-a
  namespace: prices
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.025"
    ramGbHour: "0.0035"
    networkGiB: "0.10"
