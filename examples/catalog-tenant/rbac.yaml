# Lets Crossplane manage the composed resources. It has this access already if both
# providers are installed as packages. The billing controller reads Releases through
# the ClusterRole solar-release-target-reader, which is installed with the catalog.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portal-composer
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources: [releasebindings, releases]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: [create, delete, get, list, patch, update, watch]
