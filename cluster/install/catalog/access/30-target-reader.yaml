# Lets the billing controller read the Releases that Subscriptions name in
# lifecycle.targetRef. It has no effect without provider-finops.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: solar-release-target-reader
  labels:
    finops.stakater.com/aggregate-to-target-reader: "true"
rules:
  - apiGroups: [solar.opendefense.cloud]
    resources: [releases]
    verbs: [get, list, watch]
