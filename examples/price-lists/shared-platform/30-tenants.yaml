apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: bakery
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: bakery}
  billTo: {name: Example Bakery AG}
---
apiVersion: v1
kind: Namespace
metadata:
  name: bakery-shop
  labels: {finops.stakater.com/account: bakery, stakater.com/tenant: bakery}
---
apiVersion: v1
kind: Namespace
metadata:
  name: bakery-test
  labels: {finops.stakater.com/account: bakery, stakater.com/tenant: bakery}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: bakery-shop
spec:
  offeringRef: {name: shared-platform, namespace: catalogue}
  usageSources:
    - namespace: bakery-shop
    - namespace: bakery-test
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: dairy
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: dairy}
  billTo: {name: Example Dairy AG}
  discounts:
    - {id: contract, percent: "10"}
---
apiVersion: v1
kind: Namespace
metadata:
  name: dairy-shop
  labels: {finops.stakater.com/account: dairy, stakater.com/tenant: dairy}
---
apiVersion: v1
kind: Namespace
metadata:
  name: dairy-test
  labels: {finops.stakater.com/account: dairy, stakater.com/tenant: dairy}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: dairy-shop
spec:
  offeringRef: {name: shared-platform, namespace: catalogue}
  usageSources:
    - namespace: dairy-shop
    - namespace: dairy-test
