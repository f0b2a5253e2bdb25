apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: month-close
  namespace: finops-operator-system
  annotations: {finops.stakater.com/service-account: finops-operator-close-runner}
spec:
  type: MonthClose
  interval: 1h
  monthClose:
    issuer:
      name: Example Platform Services GmbH
      address: [Musterweg 12, 20095 Hamburg, Germany]
      email: billing@platform.example.com
      taxID: DE000000000
    numberPrefix: INV
