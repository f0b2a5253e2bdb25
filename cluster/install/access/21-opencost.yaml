# Lets the controller update OpenCost's prices and restart it. The namespace must
# exist. If OpenCost runs elsewhere, change the namespace of both objects and the
# controller's OPENCOST_DEPLOYMENT_NAMESPACE.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: finops-operator-opencost
  namespace: opencost
rules:
  - apiGroups: [""]
    resources: [configmaps] # the pricing document
    verbs: [get, list, watch, create, patch]
  - apiGroups: [apps]
    resources: [deployments] # restarts
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: finops-operator-opencost
  namespace: opencost
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: finops-operator-opencost
subjects:
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
