apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-billing-api
  namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billing-api
rules:
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # A namespace's uid tells it from earlier ones of the same name.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # The same for an account.
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [get]
  # To preview deletions.
  - apiGroups: [finops.stakater.com]
    resources: [offerings, pricebooks, subscriptions]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-billing-api
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: finops-operator-billing-api}
subjects:
  - {kind: ServiceAccount, name: finops-operator-billing-api, namespace: finops-operator-system}
---
# To verify that a request comes from kube-apiserver. It must stay in kube-system.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: finops-operator-billing-api
  namespace: kube-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
subjects:
  - {kind: ServiceAccount, name: finops-operator-billing-api, namespace: finops-operator-system}
---
# Bind it to tenants with a RoleBinding. A ClusterRoleBinding shows all tenants and the
# markups of Offerings.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billing-viewer-role
rules:
  - apiGroups: [billing.finops.stakater.com]
    resources: [bills, explanations, exports, impacts, statements]
    verbs: [get, list]
  # Accounts are cluster-scoped, so this has no effect in a RoleBinding.
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [get]
---
# For platform operators, with a ClusterRoleBinding: revenue against cost, for all tenants.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billing-margins-role
rules:
  - apiGroups: [billing.finops.stakater.com]
    resources: [margins]
    verbs: [get, list]
---
# It only lets a request through kube-apiserver. The billing API then requires the
# permission to get the BillingAccount of that name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billing-account-reports
rules:
  - apiGroups: [billing.finops.stakater.com]
    resources: [billingaccounts/bills, billingaccounts/explanations, billingaccounts/exports, billingaccounts/statements]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-billing-account-reports
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: finops-operator-billing-account-reports}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated"}
