apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: early, namespace: catalogue}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: loop, namespace: catalogue}
