apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: vm, namespace: acme}
spec:
  pricing: {}
  compatibility:
    requiredOfferings:
      - {name: host, namespace: acme}
