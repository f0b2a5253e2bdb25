# Imports a cloud's bill in the FOCUS format. See docs/guides/cloud-costs.md.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: cloud-bill
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-cloud-runner
spec:
  type: CloudCostCollection
  interval: 1h
  cloudCosts:
    s3:
      endpoint: https://s3.platform.example
      bucket: bills
      prefix: focus/
      credentialsSecret: bills # AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
    namespaceTag: namespace
    exclude: # The cluster's own nodes and disks, which its meters bill.
      - {tag: "aws:eks:cluster-name"}
    exchangeRates:
      - {currency: USD, rate: "0.92"}
