# Merge patches of January 2. December keeps the members and terms of its close.
{apiVersion: v1, kind: Namespace, metadata: {name: startup, labels: {stakater.com/tenant: globex}}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: acme}
spec:
  discounts:
    - {id: contract, percent: "12"}
    - {id: compute, percent: "25", meters: [cpuHour, storage], from: 2027-01}
