apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Namespace
metadata: {name: lab}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: compute, namespace: finops-operator-system}
spec:
  pricing:
    customMeters: [{name: cpu}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: compute, namespace: shop}
spec:
  offeringRef: {name: compute, namespace: finops-operator-system}
  usageSources: [{namespace: shop}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: compute, namespace: lab}
spec:
  offeringRef: {name: compute, namespace: finops-operator-system}
  usageSources: [{namespace: lab}]
