# The status holds the times at which billing starts and ends. A wildcard role in
# a tenant's namespace must not be enough to write it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-subscription-status
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [subscriptions/status]
        operations: [UPDATE]
  validations:
    - expression: >-
        ['patch', 'update'].exists(verb,
        authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check(verb).allowed())
      reason: Forbidden
      message: "status is written by the provider and needs permission in all namespaces; to end a Subscription, delete it"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-subscription-status
spec:
  policyName: finops-operator-subscription-status
  validationActions: [Deny]
