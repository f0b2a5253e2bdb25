apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: acme-usage
  namespace: acme
spec:
  offeringRef:
    name: pay-per-use
    namespace: catalogue
  usageSources:
    - namespace: acme
  quantities:
    - {meter: database-storage, value: "50"}
