# Each Offering sorts by name before the one that requires it.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: addon-base, namespace: catalogue}
spec:
  pricing: {}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: addon-extra, namespace: catalogue}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: addon-base, namespace: catalogue}
