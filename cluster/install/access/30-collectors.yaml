apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-allocation-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-charge-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs, offerings, subscriptions]
    verbs: [get, list]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions, subscriptions/status] # release; costs
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts, sharedcosts]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status, sharedcosts/status] # totals, balances and pools
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-meter-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters, pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-close-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs] # only the oldest of its type acts
    verbs: [get, list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # conditions and the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# The controller's ServiceAccount is included because it is the default for
# collector pods and because of --builtin-release-after. It can already update the
# resources that the collectors patch.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-allocation-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-allocation-runner-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-allocation-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-charge-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-charge-runner-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-charge-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-meter-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-meter-runner-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-meter-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-close-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-close-runner-role
subjects:
  - kind: ServiceAccount
    name: finops-operator-close-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
