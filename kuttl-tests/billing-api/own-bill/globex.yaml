# The fee is easy to recognize in any report.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: globex-plan, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 987654321}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: globex-shop, namespace: globex}
spec:
  offeringRef: {name: globex-plan, namespace: catalogue}
  budget: {amountMicros: 500000000, currency: EUR}
  parent:
    subscriptionRef: {name: acme-platform, namespace: acme}
