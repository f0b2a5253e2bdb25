apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: acme}
spec:
  namespaceSelector: {matchLabels: {finops.stakater.com/account: acme}}
  billTo:
    name: Acme Example GmbH
    address: [Beispielstraße 1, 10115 Berlin, Germany]
    email: [billing@acme.example.com]
    reference: PO-4711
