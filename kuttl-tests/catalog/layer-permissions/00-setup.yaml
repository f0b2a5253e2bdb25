# Only users with the role solar-infrastructure-editor may release an infrastructure
# component.
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ComponentVersion
metadata: {name: ingress}
spec: {componentRef: {name: ingress}, tag: 1.0.0, layer: infrastructure}
---
apiVersion: solar.opendefense.cloud/v1alpha1
kind: ComponentVersion
metadata: {name: shop}
spec: {componentRef: {name: shop}, tag: 1.0.0}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: developer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: solar-release-editor}
subjects: [{kind: User, name: developer}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: solar-infrastructure-editor}
subjects: [{kind: User, name: operator}]
