# Raises the re-rated rates.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system, annotations: {finops.stakater.com/active: "true"}}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.030", ramGbHour: "0.0042", gpuHour: "1.80", pvGbHour: "0.00015", networkGiB: "0.02"}
  customRates:
    - {meter: storage, class: ssd, price: "12.00", per: Month}
    - {meter: storage, class: hdd, price: "0.004"}
    - {meter: api-calls, price: "0.0004"}
    - {meter: seats, price: "7.00", per: Month}
