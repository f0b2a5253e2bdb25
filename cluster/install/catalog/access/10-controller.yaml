apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-catalog-controller
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources:
      [components, componentversions, profiles, referencegrants, registries, registrybindings, releasebindings, releases,
       rendertasks, targetreports, targets]
    verbs: [get, list, watch]
  - apiGroups: [solar.opendefense.cloud]
    resources: [components, componentversions, releasebindings, rendertasks]
    verbs: [create, update, patch, delete]
  - apiGroups: [solar.opendefense.cloud]
    resources: [profiles, registries, releases, targets] # finalizers and one-time annotations
    verbs: [update, patch]
  - apiGroups: [solar.opendefense.cloud]
    resources:
      [components/status, componentversions/status, profiles/status, registries/status, registrybindings/status,
       releasebindings/status, releases/status, rendertasks/status, targets/status]
    verbs: [update, patch]
  - apiGroups: [solar.opendefense.cloud]
    resources: [profiles/finalizers, targets/finalizers] # required by OwnerReferencesPermissionEnforcement
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions] # the Billed condition of Releases; optional
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [secrets] # registry credentials, read by name
    verbs: [get]
  - apiGroups: [""]
    resources: [namespaces] # the annotation resolve-now
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices] # whether another server owns the API group
    resourceNames: [v1alpha1.solar.opendefense.cloud]
    verbs: [get]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews] # the layer permission, and metrics requests
    verbs: [create]
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews] # metrics requests
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: solar-catalog-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: solar-catalog-controller
subjects:
  - kind: ServiceAccount
    name: solar-catalog
    namespace: solar-system
