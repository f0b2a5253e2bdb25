apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: brewery
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: brewery}
  billTo: {name: Example Brewery AG}
  # 15% of the recurring fees, and at least 800.
  surcharges:
    - {id: support, displayName: Business support, percent: "15", meters: [subscription], minimum: "800"}
---
apiVersion: v1
kind: Namespace
metadata:
  name: brewery
  labels: {finops.stakater.com/account: brewery, stakater.com/tenant: brewery}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: plan
  namespace: brewery
spec:
  offeringRef: {name: managed-small, namespace: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: railway
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: railway}
  billTo: {name: Example Railway AG}
  # 15% of the recurring fees, and at least 800.
  surcharges:
    - {id: support, displayName: Business support, percent: "15", meters: [subscription], minimum: "800"}
---
apiVersion: v1
kind: Namespace
metadata:
  name: railway
  labels: {finops.stakater.com/account: railway, stakater.com/tenant: railway}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: plan
  namespace: railway
spec:
  offeringRef: {name: managed-large, namespace: catalogue}
