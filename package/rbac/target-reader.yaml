# Read access to Subscription targets. Bind the first ClusterRole to the
# controller's ServiceAccount. It aggregates labeled roles such as the second; add
# one for each further target kind.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-target-reader
aggregationRule:
  clusterRoleSelectors:
    - matchLabels:
        finops.stakater.com/aggregate-to-target-reader: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-target-reader-workloads
  labels:
    finops.stakater.com/aggregate-to-target-reader: "true"
rules:
  - apiGroups: [apps, batch]
    resources: ["*"]
    verbs: [get, list, watch]
