apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: analytics
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: analytics}
  billTo: {name: Example analytics team}
---
apiVersion: v1
kind: Namespace
metadata:
  name: analytics
  labels: {finops.stakater.com/account: analytics, stakater.com/tenant: analytics}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: analytics
spec:
  offeringRef: {name: on-premises, namespace: catalogue}
  usageSources:
    - namespace: analytics
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: storefront
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: storefront}
  billTo: {name: Example storefront team}
---
apiVersion: v1
kind: Namespace
metadata:
  name: storefront
  labels: {finops.stakater.com/account: storefront, stakater.com/tenant: storefront}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: storefront
spec:
  offeringRef: {name: on-premises, namespace: catalogue}
  usageSources:
    - namespace: storefront
