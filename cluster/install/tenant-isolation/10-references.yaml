# A tenant's new Subscription may refer only to workloads, a parent and a target
# that the tenant has access to. Updates need no check: tenants cannot change
# these fields.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: finops-operator-subscription-references
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [finops.stakater.com]
        apiVersions: ["*"]
        resources: [subscriptions]
        operations: [CREATE]
  matchConditions:
    - name: requester-is-not-platform # See 00-platform-role.yaml.
      expression: >-
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('status').check('patch').allowed() &&
        !authorizer.group('finops.stakater.com').resource('subscriptions').subresource('billing').check('manage').allowed()
  variables:
    # dyn skips type checking, which would require escaping the reserved word namespace.
    - name: spec
      expression: dyn(object.spec)
    - name: sources
      expression: variables.spec.?usageSources.orValue([])
    - name: tooManySources
      expression: size(variables.sources) > 1000

    # The other namespaces that the sources name; '' stands for all namespaces.
    - name: pending0
      expression: >-
        (variables.tooManySources ? [] : variables.sources)
        .map(s, string(s.?namespace.orValue(''))).filter(n, n != request.namespace)
    # CEL's cost limit allows two authorizer calls per expression, so this loop is
    # unrolled. Each step removes the first namespace if the requester has access.
    - name: pending1
      expression: >-
        size(variables.pending0) > 0 && authorizer.group('').resource('pods').namespace(variables.pending0[0]).check('list').allowed()
        ? variables.pending0.filter(n, n != variables.pending0[0]) : variables.pending0
    - name: pending2
      expression: >-
        size(variables.pending1) > 0 && authorizer.group('').resource('pods').namespace(variables.pending1[0]).check('list').allowed()
        ? variables.pending1.filter(n, n != variables.pending1[0]) : variables.pending1
    - name: pending3
      expression: >-
        size(variables.pending2) > 0 && authorizer.group('').resource('pods').namespace(variables.pending2[0]).check('list').allowed()
        ? variables.pending2.filter(n, n != variables.pending2[0]) : variables.pending2
    - name: pending4
      expression: >-
        size(variables.pending3) > 0 && authorizer.group('').resource('pods').namespace(variables.pending3[0]).check('list').allowed()
        ? variables.pending3.filter(n, n != variables.pending3[0]) : variables.pending3
    - name: pending5
      expression: >-
        size(variables.pending4) > 0 && authorizer.group('').resource('pods').namespace(variables.pending4[0]).check('list').allowed()
        ? variables.pending4.filter(n, n != variables.pending4[0]) : variables.pending4
    - name: pending6
      expression: >-
        size(variables.pending5) > 0 && authorizer.group('').resource('pods').namespace(variables.pending5[0]).check('list').allowed()
        ? variables.pending5.filter(n, n != variables.pending5[0]) : variables.pending5
    - name: pending7
      expression: >-
        size(variables.pending6) > 0 && authorizer.group('').resource('pods').namespace(variables.pending6[0]).check('list').allowed()
        ? variables.pending6.filter(n, n != variables.pending6[0]) : variables.pending6
    - name: pending8
      expression: >-
        size(variables.pending7) > 0 && authorizer.group('').resource('pods').namespace(variables.pending7[0]).check('list').allowed()
        ? variables.pending7.filter(n, n != variables.pending7[0]) : variables.pending7

    # With --legacy-reference-namespaces, '' means the Subscription's own namespace.
    - name: parentNamespace
      expression: string(variables.spec.?parent.?subscriptionRef.?namespace.orValue(''))

    - name: target
      expression: variables.spec.lifecycle.targetRef
    - name: targetGroup
      expression: "variables.target.apiVersion.contains('/') ? variables.target.apiVersion.split('/')[0] : ''"
    - name: targetKind
      expression: variables.target.kind.lowerAscii()
    # CEL has no API discovery, so the resource is taken to be the regular plural.
    - name: targetResource
      expression: >-
        variables.targetKind.matches('(s|x|ch|sh)$') ? variables.targetKind + 'es' :
        variables.targetKind.matches('[^aeiou]y$') ? variables.targetKind.substring(0, size(variables.targetKind) - 1) + 'ies' :
        variables.targetKind + 's'
    # Kubernetes authorizes access to a Namespace within that namespace.
    - name: targetNamespace
      expression: >-
        string(variables.targetGroup == '' && variables.targetKind == 'namespace'
        ? variables.target.name : variables.target.?namespace.orValue(''))
  validations:
    - expression: "!variables.tooManySources"
      reason: Forbidden
      message: "spec.usageSources has more than 1000 entries; select whole namespaces, or ask the platform team to create the Subscription"
    # Namespaces remain although the last step succeeded.
    - expression: size(variables.pending8) in [0, size(variables.pending7)]
      reason: Forbidden
      message: "spec.usageSources names more than 8 other namespaces; split the Subscription, or ask the platform team to create it"
    - expression: "!('' in variables.pending8)"
      reason: Forbidden
      message: "spec.usageSources has an entry without a namespace, which selects the workloads of all tenants; set its namespace"
    # A message cannot use the authorizer, so it names the namespace only if there is just one.
    - expression: size(variables.pending8) == 0
      reason: Forbidden
      message: "spec.usageSources names a namespace in which you cannot list pods; find it with 'kubectl auth can-i list pods -n NAME' and remove the entry"
      messageExpression: >-
        variables.pending0.exists(n, n != variables.pending0[0]) ? '' :
        'spec.usageSources names namespace "' + variables.pending0[0] + '", in which you cannot list pods; remove the entry or ask for access'
    # A child can satisfy its required Offerings with what its relatives pay for, so
    # read access is not enough.
    - expression: >-
        variables.parentNamespace in ['', request.namespace] ||
        authorizer.group('finops.stakater.com').resource('subscriptions').namespace(variables.parentNamespace).check('create').allowed()
      reason: Forbidden
      message: "spec.parent is in a namespace in which you cannot create Subscriptions; choose a parent in one of your namespaces"
    # The Ready condition discloses whether the target exists.
    - expression: >-
        !variables.spec.?lifecycle.?targetRef.hasValue() ||
        variables.targetNamespace == request.namespace && variables.targetGroup in ['apps', 'batch'] ||
        authorizer.group(variables.targetGroup).resource(variables.targetResource)
        .namespace(variables.targetNamespace).name(variables.target.name).check('get').allowed()
      reason: Forbidden
      message: "spec.lifecycle.targetRef names an object that you cannot get; check its kind and namespace, or ask for access"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: finops-operator-subscription-references
spec:
  policyName: finops-operator-subscription-references
  validationActions: [Deny]
