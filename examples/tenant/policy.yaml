# Crossplane creates Subscriptions with its own permissions, so a team's request
# has to be checked on the Tenant. Values that a Tenant already has always pass.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: tenants.platform.example.org
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [platform.example.org]
        apiVersions: ["*"]
        resources: [tenants]
        operations: [CREATE, UPDATE]
  variables:
    # Crossplane and cluster administrators may write the status in all namespaces.
    - name: platform
      expression: authorizer.group('platform.example.org').resource('tenants').subresource('status').check('update').allowed()
    - name: after
      expression: dyn(object)
    - name: before
      expression: "oldObject == null ? dyn({}) : dyn(oldObject)"
    - name: workloads
      expression: variables.after.spec.?workloads.orValue([])
    - name: oldWorkloads
      expression: variables.before.?spec.?workloads.orValue([])
    - name: addedWorkloads
      expression: variables.workloads.filter(w, !(w in variables.oldWorkloads))
    # The platform lists a team's other namespaces on the Tenant's Namespace.
    - name: teamNamespaces
      expression: >-
        [request.namespace] +
        namespaceObject.metadata.?annotations[?'platform.example.org/workload-namespaces'].orValue('').split(',').map(n, n.trim())
    - name: customers
      expression: variables.before.?metadata.?ownerReferences.orValue([]).filter(o, o.kind == 'Customer')
  validations:
    - expression: variables.platform || variables.addedWorkloads.all(w, w.namespace in variables.teamNamespaces)
      reason: Forbidden
      message: "spec.workloads names another team's namespace; remove it, or ask the platform team to add it to your Namespace's annotation platform.example.org/workload-namespaces"
    - expression: variables.platform || variables.oldWorkloads.all(w, w in variables.workloads)
      reason: Forbidden
      message: "spec.workloads must keep its entries; ask the platform team to remove one"
    - expression: variables.platform || oldObject == null || variables.after.spec.team == variables.before.spec.team
      reason: Forbidden
      message: "spec.team attributes charges; ask the platform team to change it"
    - expression: variables.platform || variables.after.spec.?seats.orValue(0) >= variables.before.?spec.?seats.orValue(0)
      reason: Forbidden
      message: "spec.seats can only be raised; ask the platform team to lower it"
    # A bucket that is not empty outlasts its deletion, and no Subscription would pay for it.
    - expression: variables.platform || variables.after.spec.?bucket.orValue(false) || !variables.before.?spec.?bucket.orValue(false)
      reason: Forbidden
      message: "spec.bucket cannot be disabled; ask the platform team to delete the bucket"
    - expression: variables.platform || variables.after.spec.?proration == variables.before.?spec.?proration
      reason: Forbidden
      message: "spec.proration is a billing term; ask the platform team to set or remove it"
    # Crossplane would revert the plan, and each of the two changes ends every Subscription.
    - expression: >-
        variables.platform || variables.customers.all(o,
        o in variables.after.metadata.?ownerReferences.orValue([]) && variables.after.spec.plan == variables.before.spec.plan)
      reason: Forbidden
      message: "a Customer owns this Tenant and sets its spec.plan; ask the platform team to change the Customer"
    - expression: variables.platform || variables.after.spec.?crossplane == variables.before.?spec.?crossplane
      reason: Forbidden
      message: "spec.crossplane is managed by Crossplane; leave it unchanged"
    - expression: >-
        variables.platform ||
        variables.after.metadata.?annotations[?'crossplane.io/paused'] == variables.before.?metadata.?annotations[?'crossplane.io/paused']
      reason: Forbidden
      message: "metadata.annotations[crossplane.io/paused] is reserved; ask the platform team to set or remove it"
    # Usage sources have no exclusions, so the plan and the add-on would both charge.
    - expression: >-
        !variables.after.spec.?addOns.?web.orValue(false) ||
        !(variables.before.?spec.?addOns.?web.orValue(false) ? variables.addedWorkloads : variables.workloads).exists(w,
        w.namespace == request.namespace && w.?resourceType.orValue('Deployment') == 'Deployment' && w.?name.orValue('web') == 'web')
      message: "spec.workloads includes the Deployment web, which spec.addOns.web also bills; list the other workloads by name, or disable the add-on"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: tenants.platform.example.org
spec:
  policyName: tenants.platform.example.org
  validationActions: [Deny]
---
# A Customer holds discounts and credits, so a role that lets a team edit it must not be enough.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: customers.platform.example.org
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [platform.example.org]
        apiVersions: ["*"]
        resources: [customers, customers/status]
        operations: [CREATE, UPDATE, DELETE]
  validations:
    - expression: authorizer.group('platform.example.org').resource('tenants').subresource('status').check('update').allowed()
      reason: Forbidden
      message: "only the platform writes Customers; ask the platform team"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: customers.platform.example.org
spec:
  policyName: customers.platform.example.org
  validationActions: [Deny]
