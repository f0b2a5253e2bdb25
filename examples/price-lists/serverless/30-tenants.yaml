apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: postcards
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: postcards}
  billTo: {name: Example Postcards SAS}
---
apiVersion: v1
kind: Namespace
metadata:
  name: postcards-api
  labels: {finops.stakater.com/account: postcards, stakater.com/tenant: postcards}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: postcards-api
spec:
  offeringRef: {name: serverless-containers, namespace: catalogue}
  usageSources:
    - namespace: postcards-api
---
apiVersion: v1
kind: Namespace
metadata:
  name: postcards-jobs
  labels: {finops.stakater.com/account: postcards, stakater.com/tenant: postcards}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: postcards-jobs
spec:
  offeringRef: {name: serverless-containers, namespace: catalogue}
  usageSources:
    - namespace: postcards-jobs
