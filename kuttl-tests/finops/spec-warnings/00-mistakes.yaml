# Likely mistakes are accepted, and reported as conditions, events and admission
# warnings. The conditions clear when the cause is fixed.
apiVersion: v1
kind: Namespace
metadata: {name: warnings}
---
apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: tariff, namespace: warnings}
spec:
  currency: USD
  valuationMode: currency
  rates: {pvGbHour: "0.00005479452", networkGiB: "0.0000001"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: storage, namespace: warnings}
spec:
  pricing:
    resourcePricing:
      - {name: pvGbHour, margins: {factorMilli: 1015}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: shop, namespace: warnings}
spec:
  offeringRef: {name: storage, namespace: warnings}
  usageSources:
    - namespace: Shop
