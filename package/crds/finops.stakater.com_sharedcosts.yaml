---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: sharedcosts.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: SharedCost
    listKind: SharedCostList
    plural: sharedcosts
    singular: sharedcost
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.split
      name: SPLIT
      type: string
    - jsonPath: .status.monthToDate.recipients
      name: RECIPIENTS
      type: integer
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A SharedCost is a cost of the platform that is divided among
          its tenants each month.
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
            description: Spec defines the pool and its recipients.
            properties:
              amount:
                description: Amount is a fixed pool per calendar month.
                maxLength: 37
                type: string
                x-kubernetes-validations:
                - message: must be a quoted plain decimal below a trillion, such as
                    "800.00"
                  rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
              cloudCosts:
                description: CloudCosts, set to {}, makes the cloud costs that no
                  Subscription pays the pool.
                type: object
              currency:
                description: Currency of the amount.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: must be an ISO 4217 code of three capital letters, such
                    as EUR
                  rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
              displayName:
                description: DisplayName names the share on statements. If omitted,
                  the object's name does.
                maxLength: 200
                type: string
                x-kubernetes-validations:
                - message: must be one line without control characters, such as Acme
                    GmbH
                  rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
              from:
                description: From is the first month.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: must be a month such as 2027-01
                  rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
              meter:
                description: Meter is the one whose charged quantity divides the pool.
                maxLength: 192
                type: string
                x-kubernetes-validations:
                - message: must be a usage meter, such as cpuHour
                  rule: self != 'subscription'
                - message: must be subscription, a built-in meter such as cpuHour,
                    or the name of a CustomMeter
                  rule: self in ['cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb']
                    || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/.+)?$')
              namespaces:
                description: Namespaces selects those whose unbilled usage is the
                  pool, at the PriceBook's rates.
                properties:
                  matchExpressions:
                    description: matchExpressions is a list of label selector requirements.
                      The requirements are ANDed.
                    items:
                      description: |-
                        A label selector requirement is a selector that contains values, a key, and an operator that
                        relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies
                            to.
                          type: string
                        operator:
                          description: |-
                            operator represents a key's relationship to a set of values.
                            Valid operators are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: |-
                            values is an array of string values. If the operator is In or NotIn,
                            the values array must be non-empty. If the operator is Exists or DoesNotExist,
                            the values array must be empty. This array is replaced during a strategic
                            merge patch.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: |-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                      map is equivalent to an element of matchExpressions, whose key field is "key", the
                      operator is "In", and the values array contains only "value". The requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-validations:
                - message: 'must not be empty: select by label, such as matchLabels:
                    {purpose: system}'
                  rule: has(self.matchLabels) && size(self.matchLabels) > 0 || has(self.matchExpressions)
                    && size(self.matchExpressions) > 0
              recipients:
                description: Recipients selects the namespaces whose Subscriptions
                  pay. If omitted or empty, all do.
                properties:
                  matchExpressions:
                    description: matchExpressions is a list of label selector requirements.
                      The requirements are ANDed.
                    items:
                      description: |-
                        A label selector requirement is a selector that contains values, a key, and an operator that
                        relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies
                            to.
                          type: string
                        operator:
                          description: |-
                            operator represents a key's relationship to a set of values.
                            Valid operators are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: |-
                            values is an array of string values. If the operator is In or NotIn,
                            the values array must be non-empty. If the operator is Exists or DoesNotExist,
                            the values array must be empty. This array is replaced during a strategic
                            merge patch.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: |-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                      map is equivalent to an element of matchExpressions, whose key field is "key", the
                      operator is "In", and the values array contains only "value". The requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              split:
                default: Cost
                description: |-
                  Split is Cost to divide by each recipient's fees and usage, Even to divide by the hours
                  in which a namespace had an active Subscription, or Meter to divide by a quantity.
                enum:
                - Cost
                - Even
                - Meter
                type: string
              until:
                description: Until is the last month, inclusive.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: must be a month such as 2027-01
                  rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
            type: object
            x-kubernetes-validations:
            - message: set exactly one of amount, namespaces and cloudCosts
              rule: '[has(self.amount), has(self.namespaces), has(self.cloudCosts)].exists_one(set,
                set)'
            - message: 'amount and currency go together, as in {amount: "10000.00",
                currency: EUR}; other pools have the PriceBook''s currency'
              rule: has(self.amount) == has(self.currency)
            - message: 'meter is required for the split Meter, and not allowed for
                others, as in {split: Meter, meter: cpuHour}'
              rule: has(self.meter) == (has(self.split) && self.split == 'Meter')
            - message: 'until must not precede from, as in from: 2027-01, until: 2027-12'
              rule: '!has(self.from) || !has(self.until) || self.from <= self.until'
          status:
            description: Status reports the current pool.
            properties:
              conditions:
                description: |-
                  Conditions report whether the spec is applied (Ready), whether any recipient pays the
                  pool (Recovered) and whether the last reconcile succeeded (Synced).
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
              monthToDate:
                description: MonthToDate is the pool of the current month, as of the
                  last charge run.
                properties:
                  period:
                    description: Period is the month, such as 2027-01.
                    type: string
                  recipients:
                    description: Recipients is the number of namespaces that pay a
                      share.
                    format: int32
                    type: integer
                  total:
                    additionalProperties:
                      type: string
                    description: Total maps each currency code to a decimal amount.
                    type: object
                    x-kubernetes-map-type: atomic
                required:
                - period
                - recipients
                type: object
              namespaces:
                description: Namespaces is the number of namespaces that spec.namespaces
                  selects.
                format: int32
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
