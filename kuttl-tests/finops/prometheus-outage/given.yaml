apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  customRates:
    - {meter: storage, class: ssd, price: "0.10", per: Month}
    - {meter: api-calls, price: "0.0004"}
    - {meter: database-storage, price: "0.15"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: usage, namespace: catalogue}
spec:
  pricing:
    customMeters: [{name: storage}, {name: api-calls}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: usage, namespace: acme}
spec:
  offeringRef: {name: usage, namespace: catalogue}
  usageSources: [{namespace: acme}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: database, namespace: catalogue}
spec:
  pricing:
    customMeters: [{name: database-storage}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: database, namespace: acme}
spec:
  offeringRef: {name: database, namespace: catalogue}
  startsAt: "2031-03-31T22:00:00Z"
  quantities: [{meter: database-storage, value: "10"}]
