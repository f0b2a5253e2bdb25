# Tenants cannot delete a Subscription that is labelled as protected, composed by Crossplane
# or kept by a SubscriptionSet. They could otherwise replace it with one that has no usage sources.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-subscription-deletion
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [subscriptions]
        operations: [UPDATE, DELETE]
  matchConditions:
    - name: requester-is-not-platform # See 00-platform-role.yaml.
      expression: >-
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() &&
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
    - name: subscription-is-protected
      expression: >-
        dyn(oldObject).metadata.?labels[?'finops.stakater.com/protected'].orValue('false') != 'false' ||
        dyn(oldObject).metadata.?labels[?'finops.stakater.com/subscription-set'].hasValue() ||
        dyn(oldObject).metadata.?labels[?'crossplane.io/composite'].hasValue()
  validations:
    # The namespace controller has deletecollection in all namespaces.
    - expression: >-
        request.operation != 'DELETE' ||
        authorizer.group('finops.stakater.com').resource('subscriptions').check('deletecollection').allowed()
      reason: Forbidden
      message: "the label finops.stakater.com/protected or crossplane.io/composite prevents deletion, as does finops.stakater.com/subscription-set; change the composite resource, or ask the platform team"
    # A reference to a missing owner would have the garbage collector delete it.
    - expression: request.operation == 'DELETE' || dyn(object).metadata.?ownerReferences.orValue([]) == dyn(oldObject).metadata.?ownerReferences.orValue([])
      reason: Forbidden
      message: "metadata.ownerReferences of a protected Subscription is reserved; ask the platform team to change it"
    # An extra finalizer would keep a deleted Subscription from being recreated.
    - expression: >-
        request.operation == 'DELETE' || dyn(object).metadata.?finalizers.orValue([]).all(f,
        f == 'subscriptions.finops.stakater.com/finalizer' || f in dyn(oldObject).metadata.?finalizers.orValue([]))
      reason: Forbidden
      message: "metadata.finalizers of a protected Subscription is reserved; ask the platform team to add a finalizer"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-subscription-deletion
spec:
  policyName: finops-operator-subscription-deletion
  validationActions: [Deny]
