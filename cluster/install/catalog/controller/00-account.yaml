apiVersion: v1
kind: Namespace
metadata:
  name: solar-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/enforce-version: latest
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: solar-catalog
  namespace: solar-system
---
# Leader election (--leader-elect).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: solar-catalog-leader-election
  namespace: solar-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: solar-catalog-leader-election
  namespace: solar-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: solar-catalog-leader-election
subjects:
  - kind: ServiceAccount
    name: solar-catalog
    namespace: solar-system
