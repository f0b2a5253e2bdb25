# The Tenant XRD. composition.yaml maps its fields to Subscriptions.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: tenants.platform.example.org
spec:
  group: platform.example.org
  scope: Namespaced
  names:
    kind: Tenant
    listKind: TenantList
    plural: tenants
    singular: tenant
    categories: [platform]
  # Prevent Tenant editors from selecting another Composition.
  enforcedCompositionRef:
    name: tenant
  versions:
    - name: v1
      served: true
      referenceable: true
      additionalPrinterColumns:
        - {name: PLAN, type: string, jsonPath: .status.plan.offering}
        - {name: REASON, type: string, jsonPath: '.status.plan.conditions[?(@.type=="Ready")].reason'}
        - {name: MONTH, type: integer, jsonPath: .status.plan.monthMicros, description: 'Monthly cost of the plan without add-ons, in millionths of the currency.'}
        - {name: BACKUP, type: string, priority: 1, jsonPath: '.status.addOns.backup.conditions[?(@.type=="Ready")].reason'}
        - {name: AUDIT, type: string, priority: 1, jsonPath: '.status.addOns.audit.conditions[?(@.type=="Ready")].reason'}
        - {name: WEB, type: string, priority: 1, jsonPath: '.status.addOns.web.conditions[?(@.type=="Ready")].reason'}
      schema:
        openAPIV3Schema:
          type: object
          description: A Tenant defines a team's plan, add-ons and billed workloads.
          required: [spec]
          properties:
            spec:
              type: object
              required: [team, plan]
              x-kubernetes-validations:
                - rule: has(self.proration) == has(oldSelf.proration) || self.plan != oldSelf.plan
                  message: proration selects the Offerings, which a Subscription cannot change; set or remove it together with a change of plan
              properties:
                team:
                  type: string
                  description: The owning team. It is set as a label on every Subscription.
                  maxLength: 63
                  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
                plan:
                  type: string
                  description: The platform plan. Changing it replaces its Subscription and those of add-ons and seats.
                  enum: [standard, business]
                proration:
                  type: string
                  description: Exact charges fees for the active seconds only, so that no time is paid twice after a plan change. If omitted, the last hour is charged in full.
                  enum: [Exact]
                seats:
                  type: integer
                  description: The number of user seats, billed by the second. It needs seats/catalogue.yaml. Removing the field deletes their Subscription.
                  minimum: 0
                  maximum: 100000
                bucket:
                  type: boolean
                  description: An S3 bucket, billed from the cloud's bill. It needs cloud/catalogue.yaml and provider-aws-s3. Setting it to false or removing it deletes the bucket.
                addOns:
                  type: object
                  description: Optional add-ons. Setting one to true creates a Subscription; setting it to false or removing it deletes the Subscription.
                  default: {}
                  properties:
                    backup: {type: boolean, default: false}
                    audit: {type: boolean, default: false, description: 'Audit trail. It waits for the backup add-on and is deactivated with it.'}
                    web: {type: boolean, default: false, description: 'Management of the Deployment named web in the same namespace. Billed until the Deployment is deleted.'}
                workloads:
                  type: array
                  description: Workloads whose usage is billed to the plan. An omitted field matches any value.
                  maxItems: 64
                  items:
                    type: object
                    required: [namespace]
                    properties:
                      namespace: {type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'}
                      resourceType: {type: string, enum: [Deployment, StatefulSet, DaemonSet, Job, CronJob, ReplicaSet]}
                      name: {type: string, maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$'}
            status:
              type: object
              properties:
                plan:
                  type: object
                  description: The Subscription to the plan.
                  properties: &subscription
                    subscription: {type: string, description: 'Name of the Subscription.'}
                    offering: {type: string, description: 'Name of the Offering.'}
                    ready: {type: string, description: 'Status of the Ready condition.'}
                    activatedAt: {type: string, format: date-time, description: 'When billing started.'}
                    deactivatedAt: {type: string, format: date-time, description: 'When billing stopped.'}
                    monthMicros: {type: integer, format: int64, description: 'Amount accrued in the current UTC month, in millionths of the currency. Omitted when zero.'}
                    monthProjectedMicros: {type: integer, format: int64, description: 'Projected fee for the whole month, in millionths of the currency.'}
                    lastMonth:
                      type: object
                      description: Total of the previous UTC month.
                      properties:
                        period: {type: string, description: 'The month, such as 2027-01.'}
                        totalMicros: {type: object, additionalProperties: {type: integer, format: int64}, description: 'Amount by currency, in millionths.'}
                        provisional: {type: boolean, description: 'True while some charges are not final.'}
                    conditions:
                      type: array
                      description: Conditions of the Subscription. Ready reports what blocks activation, and Active reports why it was deactivated.
                      items:
                        type: object
                        properties:
                          type: {type: string}
                          status: {type: string}
                          reason: {type: string}
                          message: {type: string}
                          lastTransitionTime: {type: string, format: date-time}
                          observedGeneration: {type: integer, format: int64}
                seats: {type: object, description: 'The Subscription to the seats.', properties: *subscription}
                cloud: {type: object, description: 'The name and conditions of the Subscription that pays for the bucket.', properties: *subscription}
                addOns:
                  type: object
                  description: The Subscriptions to the add-ons.
                  properties:
                    backup: {type: object, properties: *subscription}
                    audit: {type: object, properties: *subscription}
                    web: {type: object, properties: *subscription}
