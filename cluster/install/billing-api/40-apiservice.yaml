# While this APIService is unavailable, no namespace in the cluster finishes deleting.
# Delete it before its Deployment or namespace.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1alpha1.billing.finops.stakater.com
spec:
  group: billing.finops.stakater.com
  version: v1alpha1
  groupPriorityMinimum: 100
  versionPriority: 10
  service:
    name: finops-operator-billing-api
    namespace: finops-operator-system
    port: 443
