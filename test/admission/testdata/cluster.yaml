apiVersion: v1
kind: Namespace
metadata: {name: opencost}
---
apiVersion: v1
kind: Namespace
metadata: {name: acme, labels: {stakater.com/tenant: acme}}
---
apiVersion: v1
kind: Namespace
metadata: {name: beta, labels: {stakater.com/tenant: beta}, annotations: {platform.example.org/workload-namespaces: "beta-0, beta-1"}}
---
# The built-in view role is empty without kube-controller-manager.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: reader}
rules:
  - apiGroups: ["*"]
    resources: [pods, namespaces, deployments, ingresses, networkpolicies, subscriptions]
    verbs: [get, list]
---
# Stands in for the CRD that Crossplane derives from the example's XRD.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tenants.platform.example.org}
spec:
  group: platform.example.org
  scope: Namespaced
  names: {kind: Tenant, plural: tenants}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
