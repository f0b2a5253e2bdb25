# The cluster's fixed cost, divided by the CPU that each team requested.
apiVersion: finops.stakater.com/v1alpha1
kind: SharedCost
metadata:
  name: cluster
spec:
  displayName: Cluster operation
  amount: "10000.00"
  currency: USD
  split: Meter
  meter: cpu-requests
---
# What the platform's own namespaces request, at the PriceBook's rates, divided by each team's cost.
apiVersion: finops.stakater.com/v1alpha1
kind: SharedCost
metadata:
  name: platform
spec:
  displayName: Platform services
  namespaces:
    matchLabels: {finops.stakater.com/purpose: system}
  split: Cost
---
apiVersion: v1
kind: Namespace
metadata:
  name: platform-services
  labels: {finops.stakater.com/purpose: system}
