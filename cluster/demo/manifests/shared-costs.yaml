# The quickstart's tenant pays no share, so that its bill is that of the short demo.
apiVersion: finops.stakater.com/v1alpha1
kind: SharedCost
metadata: {name: platform-team}
spec:
  displayName: Platform team
  amount: "900.00"
  currency: EUR
  split: Cost
  recipients:
    matchExpressions: [{key: finops.stakater.com/account, operator: NotIn, values: [acme]}]
  from: {{year "YYYY-01"}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: SharedCost
metadata: {name: observability}
spec:
  displayName: Monitoring and logs
  namespaces: {matchLabels: {finops.stakater.com/purpose: system}}
  split: Even
  recipients:
    matchExpressions: [{key: finops.stakater.com/account, operator: NotIn, values: [acme]}]
  from: {{year "YYYY-01"}}
---
apiVersion: v1
kind: Namespace
metadata:
  name: observability
  labels: {finops.stakater.com/purpose: system}
