# Composes a Customer's BillingAccount and Tenant.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: customer
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1
    kind: Customer
  mode: Pipeline
  pipeline:
    - step: account-and-tenant
      functionRef:
        name: function-patch-and-transform
      input:
        apiVersion: pt.fn.crossplane.io/v1beta1
        kind: Resources
        # Make the status write conditional on the version that Crossplane read. Otherwise
        # a stale read of the Customer briefly reverts its Ready condition.
        environment:
          patches:
            - {type: FromCompositeFieldPath, fromFieldPath: metadata.resourceVersion, toFieldPath: resourceVersion}
            - {type: ToCompositeFieldPath, fromFieldPath: resourceVersion, toFieldPath: metadata.resourceVersion}
        resources:
          - name: account
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: BillingAccount
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name}
              # The API server sets this label, so no team can join or leave the account.
              - {fromFieldPath: spec.tenant.namespace, toFieldPath: 'spec.namespaceSelector.matchLabels[kubernetes.io/metadata.name]'}
              - {fromFieldPath: spec.namespaceSelector, toFieldPath: spec.namespaceSelector}
              - {fromFieldPath: spec.billTo, toFieldPath: spec.billTo}
              - {fromFieldPath: spec.discounts, toFieldPath: spec.discounts}
              - {fromFieldPath: spec.minimum, toFieldPath: spec.minimum}
              - {fromFieldPath: spec.credits, toFieldPath: spec.credits}
              - {fromFieldPath: spec.budget, toFieldPath: spec.budget}
              - {type: ToCompositeFieldPath, fromFieldPath: status.monthToDate, toFieldPath: status.monthToDate}
              - {type: ToCompositeFieldPath, fromFieldPath: status.lastMonth, toFieldPath: status.lastMonth}
              - {type: ToCompositeFieldPath, fromFieldPath: status.credits, toFieldPath: status.credits}
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.account.conditions}
          # Crossplane manages only these fields, so the team can edit the others.
          - name: tenant
            base:
              apiVersion: platform.example.org/v1
              kind: Tenant
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name}
              - {fromFieldPath: spec.tenant.namespace, toFieldPath: metadata.namespace}
              - {fromFieldPath: spec.tenant.team, toFieldPath: spec.team}
              - {fromFieldPath: spec.tenant.plan, toFieldPath: spec.plan}
              - {fromFieldPath: spec.tenant.proration, toFieldPath: spec.proration}
    - step: readiness
      functionRef:
        name: function-auto-ready
