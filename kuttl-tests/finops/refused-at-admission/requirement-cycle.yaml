apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: loop, namespace: catalogue}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: early, namespace: catalogue}
