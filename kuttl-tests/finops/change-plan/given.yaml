apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: basic, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 100000000, currency: EUR, proration: Exact}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: pro, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 300000000, currency: EUR, proration: Exact}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: backup, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 10000000, currency: EUR, proration: Exact}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 20000000, currency: EUR, proration: Exact}
  compatibility:
    requiredOfferings: [{name: basic, namespace: catalogue}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support-pro, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 40000000, currency: EUR, proration: Exact}
  compatibility:
    requiredOfferings: [{name: pro, namespace: catalogue}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: plan, namespace: acme, labels: {team: web}}
spec:
  offeringRef: {name: basic, namespace: catalogue}
  startsAt: "2031-04-01T00:00:00Z"
  budget: {amountMicros: 500000000, currency: EUR}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: backup, namespace: acme}
spec:
  offeringRef: {name: backup, namespace: catalogue}
  startsAt: "2031-04-01T00:00:00Z"
  parent: {subscriptionRef: {name: plan, namespace: acme}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: acme}
spec:
  offeringRef: {name: support, namespace: catalogue}
  startsAt: "2031-04-01T00:00:00Z"
  parent: {subscriptionRef: {name: plan, namespace: acme}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: charges-hourly, namespace: finops-operator-system}
spec: {type: SubscriptionChargeCollection, interval: 1h}
