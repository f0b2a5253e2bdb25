# Create the target and the parent, which covers its child's requirement.
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: late, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: base, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: covered, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: addon, namespace: {{ .Namespace }}}
  parent:
    subscriptionRef: {name: late, namespace: {{ .Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: {{ .Namespace }}}
spec:
  replicas: 0
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - {name: web, image: "example.org/web:1"}
