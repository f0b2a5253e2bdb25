apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: fee, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 250000}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: usage, namespace: catalogue}
spec:
  pricing:
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: both, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 250000}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: fee, namespace: acme}
spec:
  offeringRef: {name: fee, namespace: catalogue}
  usageSources:
    - {resourceType: Deployment, name: web, namespace: shop}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: usage, namespace: acme}
spec:
  offeringRef: {name: usage, namespace: catalogue}
  usageSources:
    - {resourceType: Deployment, name: web, namespace: shop}
    # Overlapping usage sources count each pod once.
    - {namespace: shop, name: web}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: both, namespace: acme}
spec:
  offeringRef: {name: both, namespace: catalogue}
  usageSources:
    - {resourceType: Deployment, name: web, namespace: shop}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-again, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
