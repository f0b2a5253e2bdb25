# Only the platform may write CustomMeters: a query determines the bills of all tenants.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-custom-meters
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [custommeters, custommeters/status]
        operations: [CREATE, UPDATE, DELETE]
  validations:
    - expression: >- # See 00-platform-role.yaml.
        authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() ||
        authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
      reason: Forbidden
      message: "only the platform may write CustomMeters; ask the platform team, or bind finops-operator-subscription-platform-role"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-custom-meters
spec:
  policyName: finops-operator-custom-meters
  validationActions: [Deny]
