# Deactivating a parent deactivates or orphans each child, according to its
# Offering. Deleting a target deactivates its Subscription.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: plan, namespace: {{ .Namespace }}}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support, namespace: {{ .Namespace }}}
spec:
  pricing: {}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: plan, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: plan, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: web, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: plan, namespace: {{ .Namespace }}}
  parent:
    subscriptionRef: {name: plan, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: cache, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: plan, namespace: {{ .Namespace }}}
  parent:
    subscriptionRef: {name: web, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: support, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: support, namespace: {{ .Namespace }}}
  parent:
    subscriptionRef: {name: plan, namespace: {{ .Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: database, namespace: {{ .Namespace }}}
spec:
  replicas: 0
  selector:
    matchLabels: {app: database}
  template:
    metadata:
      labels: {app: database}
    spec:
      containers:
        - {name: database, image: "example.org/database:1"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: database, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: plan, namespace: {{ .Namespace }}}
  lifecycle:
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: database, namespace: {{ .Namespace }}}
