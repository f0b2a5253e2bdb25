# Each gate blocks activation and reports a reason until its dependency exists.
# The order is Offering, parent, required Offerings, target.
#
# All objects are in the test namespace. No PriceBook is needed.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: addon, namespace: {{ .Namespace }}}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: base, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: not-sold, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: base, namespace: {{ .Namespace }}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: not-ready, namespace: {{ .Namespace }}}
spec:
  offeringRef: {name: addon, namespace: {{ .Namespace }}}
