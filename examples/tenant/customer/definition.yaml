# The Customer XRD. It is cluster-scoped, because a namespaced composite resource
# cannot compose a BillingAccount.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: customers.platform.example.org
spec:
  group: platform.example.org
  scope: Cluster
  names:
    kind: Customer
    listKind: CustomerList
    plural: customers
    singular: customer
    categories: [platform]
  enforcedCompositionRef:
    name: customer
  versions:
    - name: v1
      served: true
      referenceable: true
      additionalPrinterColumns:
        - {name: PLAN, type: string, jsonPath: .spec.tenant.plan}
        - {name: MONTH, type: string, jsonPath: .status.monthToDate.total}
        - {name: LAST-MONTH, type: string, jsonPath: .status.lastMonth.total}
      schema:
        openAPIV3Schema:
          type: object
          description: A Customer is a Tenant and the BillingAccount that pays for it, both with the Customer's name.
          required: [spec]
          properties:
            spec:
              type: object
              required: [tenant]
              properties:
                tenant:
                  type: object
                  description: The Tenant's namespace, and the fields of its spec that the platform sets.
                  required: [namespace, team, plan]
                  x-kubernetes-validations:
                    - rule: has(self.proration) == has(oldSelf.proration) || self.plan != oldSelf.plan
                      message: proration selects the Offerings, which a Subscription cannot change; set or remove it together with a change of plan
                  properties:
                    namespace:
                      type: string
                      maxLength: 63
                      pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
                      x-kubernetes-validations:
                        - {rule: self == oldSelf, message: namespace is immutable; create another Customer}
                    team: {type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'}
                    plan: {type: string, enum: [standard, business]}
                    proration: {type: string, enum: [Exact]}
                # The BillingAccount validates these. The Customer reports a rejection as Synced=False.
                namespaceSelector: {type: object, x-kubernetes-preserve-unknown-fields: true, description: "The account's namespaces. If omitted, it is the Tenant's."}
                billTo: &object {type: object, x-kubernetes-preserve-unknown-fields: true, description: 'As in a BillingAccount.'}
                minimum: *object
                budget: *object
                discounts: {type: array, items: *object}
                credits: {type: array, items: *object}
            status:
              type: object
              properties:
                monthToDate: *object
                lastMonth: *object
                credits: {type: array, items: *object}
                account:
                  type: object
                  properties:
                    conditions: {type: array, items: *object}
