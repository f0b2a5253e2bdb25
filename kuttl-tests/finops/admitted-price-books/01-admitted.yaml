# An eligible PriceBook is elected without the annotation.
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: prices}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031"}
