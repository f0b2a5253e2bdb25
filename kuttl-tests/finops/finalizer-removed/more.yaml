apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: daily, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 24h, priceMicros: 500000000, minPeriods: 12}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: twin, namespace: acme}
spec:
  offeringRef: {name: daily, namespace: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: forced, namespace: acme}
spec:
  offeringRef: {name: daily, namespace: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: paused, namespace: acme}
spec:
  offeringRef: {name: daily, namespace: catalogue}
