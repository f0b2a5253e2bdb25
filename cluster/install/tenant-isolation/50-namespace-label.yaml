# Charges are attributed by the namespace label stakater.com/tenant. A wildcard
# role in a namespace allows editing that Namespace, but must not allow moving its
# charges to another tenant. Labels below finops.stakater.com/ are reserved too, for
# the selectors of BillingAccounts and SubscriptionSets, also in a new Namespace. Tenancy tools
# have tenants set stakater.com/tenant there. Both subresources can change labels.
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
        operations: [CREATE, UPDATE]
  variables:
    - name: labels
      expression: object.metadata.?labels.orValue({})
    - name: oldLabels
      expression: 'oldObject == null ? {} : oldObject.metadata.?labels.orValue({})'
  validations:
    - expression: >-
        oldObject == null || object.metadata.?labels[?'stakater.com/tenant'] == oldObject.metadata.?labels[?'stakater.com/tenant'] ||
        ['patch', 'update'].exists(verb, authorizer.group('').resource('namespaces').check(verb).allowed())
      reason: Forbidden
      message: "metadata.labels[stakater.com/tenant] attributes charges and needs permission to edit all namespaces; ask the platform team to change it"
    - expression: >-
        [variables.labels, variables.oldLabels].all(labels, labels.all(k,
        !k.startsWith('finops.stakater.com/') || variables.labels[?k] == variables.oldLabels[?k])) ||
        ['patch', 'update'].exists(verb, authorizer.group('').resource('namespaces').check(verb).allowed())
      reason: Forbidden
      message: "metadata.labels below finops.stakater.com/ select the account and need permission to edit all namespaces; ask the platform team to change them"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-namespace-tenant-label
spec:
  policyName: finops-operator-namespace-tenant-label
  validationActions: [Deny]
