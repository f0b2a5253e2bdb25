apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: prices, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: workspace, namespace: default}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 2500000}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
