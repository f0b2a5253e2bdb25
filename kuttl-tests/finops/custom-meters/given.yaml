apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff-2026, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031"}
  customRates:
    - {meter: storage, class: ssd, price: "0.10", per: Month}
    - {meter: storage, price: "0.04", per: Month}
    - {meter: gpu, class: A100, price: "2.90"}
    - {meter: gpu, class: L4, price: "0.70"}
    - {meter: database-storage, price: "0.0036"} # One micro per GiB and second.
  scheduled:
    - from: "2031-03-03T10:00:00Z"
      rates: {cpuHour: "0.035"}
      customRates: [{meter: storage, class: ssd, price: "0.09", per: Month}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: storage-v1, namespace: catalogue}
spec:
  pricing:
    customMeters: [{name: storage}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: storage, namespace: acme}
spec:
  offeringRef: {name: storage-v1, namespace: catalogue}
  usageSources: [{namespace: acme}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: gpu-v1, namespace: catalogue}
spec:
  pricing:
    customMeters: [{name: gpu, margins: {factorMilli: 1100}}]
    resourcePricing: [{name: cpuHour}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: training, namespace: acme}
spec:
  offeringRef: {name: gpu-v1, namespace: catalogue}
  usageSources: [{namespace: acme}, {namespace: payments}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: database-v1, namespace: catalogue}
spec:
  pricing:
    customMeters: [{name: database-storage}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: database, namespace: acme}
spec:
  offeringRef: {name: database-v1, namespace: catalogue}
  startsAt: "2031-03-03T09:00:00Z"
  quantities: [{meter: database-storage, value: "10"}]
