apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: proposal
  namespace: finops
spec:
  currency: EUR
  valuationMode: currency
  rates:
    cpuHour: "0.025"
    ramGbHour: "0.005"
