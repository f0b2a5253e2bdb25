apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: portal
  namespace: catalogue
spec:
  pricing:
    # 0.25 for each started hour, counted from activation.
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 250000}
