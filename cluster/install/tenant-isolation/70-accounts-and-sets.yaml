# BillingAccounts hold discounts and credits, and SharedCosts and SubscriptionSets decide who is
# billed. A role that lets a tenant edit "its" account must not be enough.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-accounts-and-sets
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [billingaccounts, billingaccounts/status, sharedcosts, sharedcosts/status, subscriptionsets, subscriptionsets/status]
        operations: [CREATE, UPDATE, DELETE]
  validations:
    - expression: >- # See 00-platform-role.yaml.
        authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() ||
        authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
      reason: Forbidden
      message: "only the platform writes BillingAccounts, SharedCosts and SubscriptionSets; ask the platform team, or bind finops-operator-subscription-platform-role"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-accounts-and-sets
spec:
  policyName: finops-operator-accounts-and-sets
  validationActions: [Deny]
