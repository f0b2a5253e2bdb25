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
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: month-close
  namespace: finops-operator-system
  annotations: {finops.stakater.com/service-account: finops-operator-close-runner}
spec:
  type: MonthClose
  monthClose: {issuer: {name: Platform}}
