# User-facing roles. They have no bindings by default.
#
# Bind this role in a catalog's namespace. It omits RenderTasks, which contain the
# values of Releases.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-catalog-viewer
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources: [components, componentversions, referencegrants, registries]
    verbs: [get, list, watch]
---
# Bind this role in a team's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-release-editor
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources: [profiles, releasebindings, releases]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [solar.opendefense.cloud]
    resources: [components, componentversions, referencegrants, registries, registrybindings, targetreports, targets]
    verbs: [get, list, watch]
---
# solar-release-editor, and the permission to release the infrastructure components
# of the namespace in which the role is bound.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-infrastructure-editor
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources: [profiles, releasebindings, releases]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [solar.opendefense.cloud]
    resources: [components, componentversions, referencegrants, registries, registrybindings, targetreports, targets]
    verbs: [get, list, watch]
  - apiGroups: [solar.opendefense.cloud]
    resources: [infrastructurecomponentversions] # not a kind; the admission webhook checks it
    verbs: [use]
---
# Bind this role to your Prometheus ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
