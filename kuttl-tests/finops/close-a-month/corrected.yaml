apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: daily, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 24h, priceMicros: 1000000, currency: EUR}
