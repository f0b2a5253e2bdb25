apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: host, namespace: acme}
spec:
  pricing: {}
