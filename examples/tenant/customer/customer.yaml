# An example customer with a discount on seats and a starter credit.
apiVersion: v1
kind: Namespace
metadata:
  name: studio
  labels:
    stakater.com/tenant: globex
---
apiVersion: platform.example.org/v1
kind: Customer
metadata:
  name: globex
spec:
  tenant: {namespace: studio, team: design, plan: standard, proration: Exact}
  billTo: {name: Globex AG, reference: PO-4711}
  discounts: [{id: seats, percent: "50", meters: [seats]}]
  credits: [{id: starter, amount: "0.10", currency: EUR}]
