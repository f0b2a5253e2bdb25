# Only the platform may change what determines a Subscription's bill. Unchanged
# values pass, so tenants can still make other updates.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-subscription-billing-fields
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [subscriptions]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: requester-is-not-platform # See 00-platform-role.yaml.
      expression: >-
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() &&
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
  variables:
    - name: creating
      expression: request.operation == 'CREATE'
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
    - name: finalizer
      expression: "'subscriptions.finops.stakater.com/finalizer'"

    - name: annotations
      expression: variables.after.metadata.?annotations.orValue({})
    - name: oldAnnotations
      expression: "variables.creating ? {} : variables.before.metadata.?annotations.orValue({})"
    - name: changedAnnotations
      expression: >-
        variables.annotations.filter(k, variables.oldAnnotations[?k] != variables.annotations[?k]) +
        variables.oldAnnotations.filter(k, !(k in variables.annotations))
    # Crossplane's annotations pause or delay reconciliation and identify composed
    # resources. The target gate, like spec.lifecycle, may be chosen at creation.
    - name: deniedAnnotations
      expression: >-
        variables.changedAnnotations.filter(k,
        k.startsWith('crossplane.io/') && k != 'crossplane.io/reconcile-requested-at' ||
        k.startsWith('finops.stakater.com/') && !(variables.creating && k == 'finops.stakater.com/target-gate'))

    - name: labels
      expression: variables.after.metadata.?labels.orValue({})
    - name: oldLabels
      expression: "variables.creating ? {} : variables.before.metadata.?labels.orValue({})"
    - name: changedLabels
      expression: >-
        variables.labels.filter(k, variables.oldLabels[?k] != variables.labels[?k]) +
        variables.oldLabels.filter(k, !(k in variables.labels))
    # Velero's label marks a restored object, which may outlive its parent for a day.
    - name: deniedLabels
      expression: >-
        variables.changedLabels.filter(k,
        k.startsWith('crossplane.io/') || k.startsWith('finops.stakater.com/') || k in ['velero.io/restore-name', 'stakater.com/tenant'])
  validations:
    - expression: variables.creating || variables.after.spec.?usageSources.orValue([]) == variables.before.spec.?usageSources.orValue([])
      reason: Forbidden
      message: "spec.usageSources determines the bill; leave it unchanged, or ask the platform team to change it"
    - expression: variables.creating || variables.after.spec.?lifecycle == variables.before.spec.?lifecycle
      reason: Forbidden
      message: "spec.lifecycle determines when billing ends; leave it unchanged, or ask the platform team to change it"
    - expression: "variables.creating ? !has(variables.after.spec.quantities) : variables.after.spec.?quantities == variables.before.spec.?quantities"
      reason: Forbidden
      message: "spec.quantities determines the bill; ask the platform team to set, change or remove it"
    - expression: "variables.creating ? !has(variables.after.spec.startsAt) : variables.after.spec.?startsAt == variables.before.spec.?startsAt"
      reason: Forbidden
      message: "spec.startsAt determines when billing starts; ask the platform team to set, change or remove it"
    - expression: "variables.creating ? !has(variables.after.spec.endsAt) : variables.after.spec.?endsAt == variables.before.spec.?endsAt"
      reason: Forbidden
      message: "spec.endsAt determines when billing ends; ask the platform team to set, change or remove it"
    - expression: >-
        variables.creating || variables.finalizer in variables.after.metadata.?finalizers.orValue([]) ||
        !(variables.finalizer in variables.before.metadata.?finalizers.orValue([]))
      reason: Forbidden
      message: "metadata.finalizers must keep subscriptions.finops.stakater.com/finalizer; after a deletion, wait for the charge run to remove it"
    - expression: size(variables.deniedAnnotations) == 0
      reason: Forbidden
      messageExpression: >-
        'metadata.annotations[' + string(variables.deniedAnnotations[0]) + '] is reserved; ask the platform team to set, change or remove it'
    - expression: size(variables.deniedLabels) == 0
      reason: Forbidden
      messageExpression: >-
        'metadata.labels[' + string(variables.deniedLabels[0]) + '] is reserved; ask the platform team to set, change or remove it'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-subscription-billing-fields
spec:
  policyName: finops-operator-subscription-billing-fields
  validationActions: [Deny]
