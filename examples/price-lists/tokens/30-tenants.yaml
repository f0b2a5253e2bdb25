apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: search
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: search}
  billTo: {name: Example search team}
---
apiVersion: v1
kind: Namespace
metadata:
  name: search
  labels: {finops.stakater.com/account: search, stakater.com/tenant: search}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: inference
  namespace: search
spec:
  offeringRef: {name: inference, namespace: catalogue}
  usageSources:
    - namespace: search
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: support
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: support}
  billTo: {name: Example support team}
---
apiVersion: v1
kind: Namespace
metadata:
  name: support
  labels: {finops.stakater.com/account: support, stakater.com/tenant: support}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: inference
  namespace: support
spec:
  offeringRef: {name: inference, namespace: catalogue}
  usageSources:
    - namespace: support
