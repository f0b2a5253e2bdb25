---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: subscriptions.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: Subscription
    listKind: SubscriptionList
    plural: subscriptions
    singular: subscription
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.ready
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .status.conditions[?(@.type=='Active')].status
      name: ACTIVE
      priority: 1
      type: string
    - jsonPath: .spec.offeringRef.name
      name: OFFERING
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A Subscription bills a tenant for an Offering. Billing starts when every
          activation check (gate) first passes and stops at deactivation, which is
          permanent.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: Spec selects the Offering and the workloads to bill.
            properties:
              budget:
                description: |-
                  Budget is a monthly amount for this Subscription and its descendants in the same
                  namespace. Exceeding it sets the BudgetExceeded condition and deactivates nothing.
                properties:
                  amountMicros:
                    description: 'AmountMicros is the amount in millionths of the
                      currency: 500000000 is 500.00.'
                    format: int64
                    minimum: 1
                    type: integer
                  currency:
                    description: |-
                      Currency is the ISO 4217 code of the amount, for example EUR. Charges in other
                      currencies do not count.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be an ISO 4217 code of three capital letters,
                        such as EUR
                      rule: self.matches('^[A-Z]{3}$')
                required:
                - amountMicros
                - currency
                type: object
              endsAt:
                description: |-
                  EndsAt deactivates the Subscription permanently at exactly this time, with those that
                  depend on it. It can be changed or removed until then, but not set to the past.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,9})?(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998, such as 2027-02-01T00:00:00Z
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              lifecycle:
                description: |-
                  Lifecycle configures automatic deactivation. If set, it replaces the Offering's
                  lifecycle settings, even for fields left at their defaults.
                properties:
                  onParentDeactivate:
                    default: Deactivate
                    description: |-
                      OnParentDeactivate applies when the parent of this active Subscription is
                      deactivated. Deactivate deactivates it too; Orphan keeps it active. If lifecycle
                      is set, the default is Deactivate even when the Offering specifies Orphan.
                    enum:
                    - Deactivate
                    - Orphan
                    type: string
                  targetRef:
                    description: |-
                      TargetRef refers to the object that the Subscription pays for. The Subscription
                      activates only once the target exists, and is deactivated when the target is
                      deleted.
                    properties:
                      apiVersion:
                        description: APIVersion of the target, for example apps/v1.
                        type: string
                      kind:
                        description: Kind of the target.
                        type: string
                      name:
                        description: Name of the target.
                        type: string
                      namespace:
                        description: |-
                          Namespace of the target. It has no default; omit it only for a cluster-scoped
                          target.
                        type: string
                    required:
                    - apiVersion
                    - kind
                    - name
                    type: object
                type: object
              offeringRef:
                description: OfferingRef refers to the Offering to subscribe to. It
                  is immutable.
                properties:
                  name:
                    description: Name of the object.
                    minLength: 1
                    type: string
                  namespace:
                    description: |-
                      Namespace of the object. It does not default to the namespace of the referring
                      object.
                    minLength: 1
                    type: string
                required:
                - name
                - namespace
                type: object
                x-kubernetes-map-type: atomic
              parent:
                description: |-
                  Parent adds this Subscription to the family of another Subscription. It cannot
                  be added, changed or removed after creation.
                properties:
                  subscriptionRef:
                    description: SubscriptionRef refers to the parent Subscription.
                    properties:
                      name:
                        description: Name of the object.
                        minLength: 1
                        type: string
                      namespace:
                        description: |-
                          Namespace of the object. It does not default to the namespace of the referring
                          object.
                        minLength: 1
                        type: string
                    required:
                    - name
                    - namespace
                    type: object
                    x-kubernetes-map-type: atomic
                required:
                - subscriptionRef
                type: object
              quantities:
                description: |-
                  Quantities are the amounts of the Offering's declared CustomMeters, such as the size
                  of a database. An edit applies from the second at which it is recorded.
                items:
                  description: |-
                    A Quantity is the amount of a declared CustomMeter. Each active hour uses Value
                    unit-hours. Entries of the same meter and class add up.
                  properties:
                    class:
                      description: Class selects the rate.
                      maxLength: 128
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      type: string
                    meter:
                      description: Meter is the name of the CustomMeter.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be the name of a CustomMeter, such as api-calls
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && self
                          != 'subscription'
                    value:
                      description: Value is the amount, such as "20".
                      maxLength: 37
                      type: string
                      x-kubernetes-validations:
                      - message: must be a quoted plain decimal with at most 18 digits
                          on each side of the point, such as "0.031"
                        rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                      - message: 'must not be negative: remove the sign, as in "0.031"'
                        rule: '!self.startsWith(''-'')'
                  required:
                  - meter
                  - value
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-type: atomic
              startsAt:
                description: |-
                  StartsAt is the earliest activation, such as 2027-02-01T00:00:00Z. A Subscription that
                  waits only for this time is billed from exactly then, but never before its creation.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,9})?(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998, such as 2027-02-01T00:00:00Z
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              usageSources:
                description: |-
                  UsageSources select the workloads whose usage is charged. If empty, no usage is
                  charged.
                items:
                  description: |-
                    A UsageSource selects the workloads that match all of its fields. An omitted
                    field matches any value. At least one field must be set.
                  properties:
                    name:
                      description: Name of the workload.
                      type: string
                    namespace:
                      description: Namespace of the workload.
                      type: string
                    resourceType:
                      description: |-
                        ResourceType is the workload kind. For Pod, name is the pod name; otherwise it
                        is the controller name. An entry with only resourceType Pod is ignored, because
                        it would select the whole cluster.
                      enum:
                      - Deployment
                      - StatefulSet
                      - Pod
                      - DaemonSet
                      - Job
                      - CronJob
                      - ReplicaSet
                      type: string
                  type: object
                  x-kubernetes-validations:
                  - message: at least one of resourceType, name, or namespace must
                      be set
                    rule: (has(self.resourceType) && self.resourceType != "") || (has(self.name)
                      && self.name != "") || (has(self.__namespace__) && self.__namespace__
                      != "")
                type: array
                x-kubernetes-list-type: atomic
            required:
            - offeringRef
            type: object
            x-kubernetes-validations:
            - message: offeringRef is immutable; create a new Subscription instead
              rule: self.offeringRef == oldSelf.offeringRef
            - message: parent is immutable; create a new Subscription instead
              rule: has(self.parent) == has(oldSelf.parent) && (!has(self.parent)
                || self.parent == oldSelf.parent)
            - message: 'endsAt must be after startsAt, as in {startsAt: 2027-02-01T00:00:00Z,
                endsAt: 2027-03-01T00:00:00Z}'
              rule: '!has(self.startsAt) || !has(self.endsAt) || self.endsAt > self.startsAt'
          status:
            description: Status reports the lifecycle state and current costs.
            properties:
              activatedAt:
                description: |-
                  ActivatedAt is when every gate first passed and billing started. It is immutable
                  once set.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              compatibilityRoot:
                description: |-
                  CompatibilityRoot identifies the family. It is the UID of the root ancestor, or
                  of this Subscription if it has no parent. It is immutable once set.
                type: string
              conditions:
                description: |-
                  Conditions report whether every gate passes (Ready), whether the Subscription is
                  billed (Active), what blocks its deletion (Deleting), the source of its costs
                  (CostsResolved), whether an implausible charge is withheld (ChargesParked),
                  whether the month's cost is above the budget (BudgetExceeded) and
                  whether the last reconcile succeeded (Synced).
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: must be of times from 1970 on
                  rule: self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))
              costs:
                description: |-
                  Costs summarize the current UTC hour, day and month. The list is either empty or
                  has all three in that order.
                items:
                  description: A CostBucket summarizes the charges of one period.
                  properties:
                    breakdown:
                      description: Breakdown lists the amounts by meter.
                      items:
                        description: A CostMetric is one meter's share of a cost bucket.
                        properties:
                          current:
                            description: |-
                              Current is the amount accrued so far, in millionths of the currency. Omitted
                              when zero.
                            format: int64
                            type: integer
                          name:
                            description: Name is subscription for the fee, a built-in
                              meter or a CustomMeter.
                            type: string
                          projected:
                            description: |-
                              Projected is the amount expected by the end of the period, in millionths of the
                              currency. Omitted when zero.
                            format: int64
                            type: integer
                        required:
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    current:
                      description: |-
                        Current is the amount accrued so far, in millionths of the currency. Omitted
                        when zero.
                      format: int64
                      type: integer
                    endExclusive:
                      description: EndExclusive is the exclusive end of the period.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a time from 1970 to 9998
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z')
                    granularity:
                      description: Granularity is the length of the period.
                      enum:
                      - hour
                      - day
                      - month
                      type: string
                    projected:
                      description: |-
                        Projected is the amount expected by the end of the period, in millionths of the
                        currency. Omitted when zero.
                      format: int64
                      type: integer
                    start:
                      description: Start is the inclusive start of the period.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a time from 1970 to 9998
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z')
                  required:
                  - endExclusive
                  - granularity
                  - start
                  type: object
                maxItems: 3
                type: array
                x-kubernetes-list-type: atomic
              deactivatedAt:
                description: |-
                  DeactivatedAt is when the Subscription was deactivated. It is immutable once
                  set; a Subscription cannot be reactivated.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              lastMonth:
                description: |-
                  LastMonth is the total of the previous UTC month: fees, usage and the adjustments
                  billed in it. It excludes child Subscriptions, and is absent if the month has
                  nothing to bill. A deactivated Subscription keeps its last total, so check period.
                properties:
                  period:
                    description: Period is the month, such as 2027-01.
                    pattern: ^[0-9]{4}-[0-9]{2}$
                    type: string
                  provisional:
                    description: Provisional is true while the charges of some hours
                      are not final.
                    type: boolean
                  totalMicros:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: |-
                      TotalMicros maps each currency code to an amount in millionths. XXX stands for
                      fees without a currency. Zero amounts are omitted.
                    type: object
                    x-kubernetes-map-type: atomic
                required:
                - period
                type: object
              ready:
                description: |-
                  Ready is the status of the Ready condition. It is True while every activation
                  check (gate) passes, and False otherwise or after deactivation.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: status.activatedAt is written once
          rule: '!has(oldSelf.status) || !has(oldSelf.status.activatedAt) || (has(self.status)
            && has(self.status.activatedAt) && self.status.activatedAt == oldSelf.status.activatedAt)'
        - message: status.deactivatedAt is written once
          rule: '!has(oldSelf.status) || !has(oldSelf.status.deactivatedAt) || (has(self.status)
            && has(self.status.deactivatedAt) && self.status.deactivatedAt == oldSelf.status.deactivatedAt)'
        - message: status.compatibilityRoot is written once
          rule: '!has(oldSelf.status) || !has(oldSelf.status.compatibilityRoot) ||
            (has(self.status) && has(self.status.compatibilityRoot) && self.status.compatibilityRoot
            == oldSelf.status.compatibilityRoot)'
    selectableFields:
    - jsonPath: .spec.offeringRef.name
    - jsonPath: .spec.offeringRef.namespace
    - jsonPath: .status.compatibilityRoot
    - jsonPath: .status.ready
    served: true
    storage: true
    subresources:
      status: {}
