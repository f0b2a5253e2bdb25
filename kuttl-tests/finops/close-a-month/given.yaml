apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: daily, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 24h, priceMicros: 10000000, currency: EUR}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: acme}
spec:
  offeringRef: {name: daily, namespace: catalogue}
