# The policies exempt the platform: requesters that hold this role, or may patch
# subscriptions/status, in all namespaces. The second group includes the
# controller, the charge collector, Crossplane and the garbage collector.
#
# Bind this role with a ClusterRoleBinding. It grants no API access: only the
# policies check its subresource and verb.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-platform-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/billing]
    verbs: [manage]
