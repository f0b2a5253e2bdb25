# PriceBooks and Offerings set prices, CostJobs run with the database's credentials, and the
# FinOpsProvider configures OpenCost. A role in one namespace must not be enough to write them.
#
# Tenants can still delete what is in their namespace, as they can delete the namespace.
# costjobs/status only reports on runs, so collectors write it with any role.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-prices-and-collectors
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [costjobs, offerings, offerings/status, pricebooks, pricebooks/status]
        operations: [CREATE, UPDATE]
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [finopsproviders, finopsproviders/status]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: requester-is-not-platform # See 00-platform-role.yaml.
      expression: >-
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() &&
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
    # Crossplane and GitOps tools may have been granted just the kinds that they manage.
    - name: permission-is-not-for-all-namespaces
      expression: >-
        request.resource.resource == 'finopsproviders' ||
        !(request.operation == 'CREATE' ? ['create'] : ['patch', 'update']).exists(verb,
        authorizer.group('finops.stakater.com').resource(request.resource.resource)
        .subresource(request.?subResource.orValue('')).check(verb).allowed())
  variables:
    - name: updating
      expression: request.operation == 'UPDATE' && request.?subResource.orValue('') == ''
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
    - name: annotations
      expression: variables.after.metadata.?annotations.orValue({})
    - name: oldAnnotations
      expression: variables.before.metadata.?annotations.orValue({})
  validations:
    - expression: variables.updating && variables.after.?spec == variables.before.?spec
      reason: Forbidden
      messageExpression: >-
        'only the platform writes ' + request.kind.kind + 's; ask the platform team, or bind finops-operator-subscription-platform-role'
    # They elect the PriceBook, select the collector's ServiceAccount and pause reconciliation.
    - expression: >-
        !variables.updating || [variables.annotations, variables.oldAnnotations].all(annotations, annotations.all(k,
        !k.startsWith('finops.stakater.com/') && !k.startsWith('crossplane.io/') || variables.annotations[?k] == variables.oldAnnotations[?k]))
      reason: Forbidden
      message: "metadata.annotations below finops.stakater.com/ and crossplane.io/ are reserved; ask the platform team to change them"
    - expression: >-
        !variables.updating || variables.before.metadata.?finalizers.orValue([]).all(f,
        !f.contains('finops.stakater.com/') || f in variables.after.metadata.?finalizers.orValue([]))
      reason: Forbidden
      message: "metadata.finalizers must keep the provider's finalizer; the controller removes it once nothing depends on the object"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-prices-and-collectors
spec:
  policyName: finops-operator-prices-and-collectors
  validationActions: [Deny]
