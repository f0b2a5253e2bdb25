# Recreating the target does not reactivate the Subscription.
apiVersion: v1
kind: ConfigMap
metadata: {name: db, namespace: acme}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: again, namespace: acme}
spec:
  offeringRef: {name: db, namespace: acme}
  lifecycle:
    targetRef:
      apiVersion: v1
      kind: ConfigMap
      name: db
      namespace: acme
