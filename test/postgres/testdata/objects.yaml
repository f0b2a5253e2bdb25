apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: finops-operator-system}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.031"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: allocations, namespace: finops-operator-system}
spec: {type: ResourceCostCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: standard, namespace: default}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 400000, currency: EUR}
    resourcePricing: [{name: cpuHour}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: shop, namespace: default}
spec:
  offeringRef: {name: standard, namespace: default}
  usageSources: [{namespace: default}]
