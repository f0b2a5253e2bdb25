apiVersion: v1
kind: Namespace
metadata: {name: "${NAMESPACE}"}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: cpu, namespace: "${NAMESPACE}"}
spec:
  offeringRef: {name: cpu, namespace: default}
  usageSources: [{namespace: "${NAMESPACE}"}]
