apiVersion: v1
kind: Namespace
metadata: {name: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: db, namespace: acme}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: db, namespace: acme}
spec:
  offeringRef: {name: db, namespace: acme}
  lifecycle:
    targetRef:
      apiVersion: v1
      kind: ConfigMap
      name: db
      namespace: acme
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: custom, namespace: acme}
spec:
  offeringRef: {name: db, namespace: acme}
  lifecycle:
    targetRef:
      apiVersion: example.org/v1
      kind: Database
      name: db
      namespace: acme
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: incomplete, namespace: acme}
spec:
  offeringRef: {name: db, namespace: acme}
  lifecycle:
    targetRef:
      apiVersion: v1
      kind: ConfigMap
      name: db
