# Create the Offering, so that the later gates are evaluated.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: base, namespace: {{ .Namespace }}}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: no-parent, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: base, namespace: {{ .Namespace }}}
  parent:
    subscriptionRef: {name: late, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: no-target, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: base, namespace: {{ .Namespace }}}
  lifecycle:
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: web, namespace: {{ .Namespace }}}
