# User-facing roles. They have no bindings by default.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-viewer-role
  labels:
    # The built-in edit and admin roles include view.
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
