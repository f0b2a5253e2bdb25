apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-manager-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders, pricebooks, costjobs, offerings, subscriptions]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings, subscriptions] # the finalizer
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs] # the annotation effective-schedule
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status, pricebooks/status, costjobs/status, offerings/status, subscriptions/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters] # patch: the finalizer
    verbs: [list, watch, patch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/finalizers] # required by OwnerReferencesPermissionEnforcement
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts, sharedcosts, subscriptionsets]
    verbs: [list, watch, patch] # patch: the finalizer
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets] # whether a deleted Subscription is recreated
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status, sharedcosts/status, subscriptionsets/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions] # those of a SubscriptionSet
    verbs: [create, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch, create, update]
  - apiGroups: [""]
    resources: [secrets] # <costjob>-costjob-secret, next to each CostJob; read one by one
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [namespaces] # their labels
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-manager-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-manager-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Read access to Subscription targets, aggregated from ClusterRoles labeled
# finops.stakater.com/aggregate-to-target-reader.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-target-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-target-reader
subjects:
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Leader election (--leader-elect).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: finops-operator-leader-election-role
  namespace: finops-operator-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: finops-operator-leader-election-rolebinding
  namespace: finops-operator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: finops-operator-leader-election-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
