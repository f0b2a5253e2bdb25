apiVersion: v1
kind: Namespace
metadata: {name: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: root, namespace: acme}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: hall, namespace: acme}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: annex, namespace: acme}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: seat, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: annex, namespace: acme}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: table, namespace: acme}
spec:
  pricing: {}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: lamp, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: hall, namespace: acme}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: roof, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: root, namespace: acme}
  lifecycle: {onParentDeactivate: Orphan}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: root, namespace: acme}
spec:
  offeringRef: {name: root, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: hall, namespace: acme}
spec:
  offeringRef: {name: hall, namespace: acme}
  parent:
    subscriptionRef: {name: root, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: by-offering, namespace: acme}
spec:
  offeringRef: {name: table, namespace: acme}
  parent:
    subscriptionRef: {name: hall, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: by-itself, namespace: acme}
spec:
  offeringRef: {name: hall, namespace: acme}
  parent:
    subscriptionRef: {name: hall, namespace: acme}
  lifecycle:
    onParentDeactivate: Orphan
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: covered, namespace: acme}
spec:
  offeringRef: {name: roof, namespace: acme}
  parent:
    subscriptionRef: {name: hall, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: lamp, namespace: acme}
spec:
  offeringRef: {name: lamp, namespace: acme}
  parent:
    subscriptionRef: {name: hall, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: annex, namespace: acme}
spec:
  offeringRef: {name: annex, namespace: acme}
  parent:
    subscriptionRef: {name: root, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: seat, namespace: acme}
spec:
  offeringRef: {name: seat, namespace: acme}
  parent:
    subscriptionRef: {name: annex, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: overridden, namespace: acme}
spec:
  offeringRef: {name: table, namespace: acme}
  parent:
    subscriptionRef: {name: hall, namespace: acme}
  lifecycle:
    targetRef:
      apiVersion: v1
      kind: Namespace
      name: acme
