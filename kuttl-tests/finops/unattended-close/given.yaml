apiVersion: v1
kind: Namespace
metadata: {name: labs}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: acme}
spec:
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: acme}}
  billTo: {name: Acme GmbH, email: [billing@acme.example]}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: daily, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 24h, priceMicros: 1000000, currency: EUR}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: acme}
spec:
  offeringRef: {name: daily, namespace: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: labs}
spec:
  offeringRef: {name: daily, namespace: catalogue}
