# Lets Crossplane manage the composed resources, and exempts it from the tenant isolation
# policies. It has this access already if the provider is installed as a package.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: customer-composer
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts, subscriptions]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/billing]
    verbs: [manage]
