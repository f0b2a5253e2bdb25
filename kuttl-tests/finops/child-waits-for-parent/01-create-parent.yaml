apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: acme-platform
  namespace: acme
spec:
  offeringRef:
    name: platform-standard
    namespace: catalogue
