# Example prices. No month closes on them: copy this PriceBook, enter yours and remove "example".
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata:
  name: example-prices
  namespace: finops-operator-system
spec:
  example: true
  currency: EUR
  valuationMode: currency
  rates: # For OpenCost's usage.
    cpuHour: "0.031"
    ramGbHour: "0.0042"
    pvGbHour: "0.00015"
    gpuHour: "1.80"
    networkGiB: "0.02"
  customRates: # For Prometheus's usage.
    - {meter: cpu, price: "0.031"}
    - {meter: memory, price: "0.0042"}
    - {meter: storage, price: "0.00015"}
    - {meter: gpu, price: "1.80"}
