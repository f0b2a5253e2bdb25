# Charges are attributed by the namespace label stakater.com/tenant. A wildcard
# role in a namespace allows editing that Namespace, but must not allow moving its
# charges to another tenant. Both subresources can change labels too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-namespace-tenant-label
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        resources: [namespaces, namespaces/status, namespaces/finalize]
        operations: [UPDATE]
  validations:
    - expression: >-
        object.metadata.?labels[?'stakater.com/tenant'] == oldObject.metadata.?labels[?'stakater.com/tenant'] ||
        ['patch', 'update'].exists(verb, authorizer.group('').resource('namespaces').check(verb).allowed())
      reason: Forbidden
      message: "metadata.labels[stakater.com/tenant] attributes charges and needs permission to edit all namespaces; ask the platform team to change it"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-namespace-tenant-label
spec:
  policyName: finops-operator-namespace-tenant-label
  validationActions: [Deny]
