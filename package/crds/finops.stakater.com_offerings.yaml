---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: offerings.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: Offering
    listKind: OfferingList
    plural: offerings
    singular: offering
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
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          An Offering is a product that tenants can subscribe to, with its pricing. Its
          spec is immutable.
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
            description: Spec defines the terms of the Offering. It is immutable.
            properties:
              compatibility:
                description: Compatibility lists the Offerings that this one depends
                  on.
                properties:
                  requiredOfferings:
                    description: |-
                      RequiredOfferings must be covered for a Subscription to this Offering to
                      activate and remain active. An Offering is covered when another active
                      Subscription in the same family, other than a descendant, subscribes to it.
                    items:
                      description: |-
                        ObjectReference identifies an object of a known kind. Name and namespace are
                        both required.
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
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              lifecycle:
                description: |-
                  Lifecycle sets the default behavior of a Subscription whose parent is
                  deactivated.
                properties:
                  allowOverride:
                    description: |-
                      AllowOverride controls whether a Subscription may override onParentDeactivate.
                      It applies only when the controller runs with --enforce-allow-override.
                    type: boolean
                  onParentDeactivate:
                    default: Deactivate
                    description: |-
                      OnParentDeactivate applies to an active Subscription whose parent is
                      deactivated. Deactivate deactivates it too; Orphan keeps it active.
                    enum:
                    - Deactivate
                    - Orphan
                    type: string
                type: object
              pricing:
                description: |-
                  Pricing defines the charges for a Subscription. If it is empty, the Offering is
                  free.
                properties:
                  cloudCosts:
                    description: |-
                      CloudCosts bills the imported cloud costs of the namespaces that a Subscription
                      meters whole.
                    properties:
                      factorMilli:
                        description: 'FactorMilli multiplies the costs, in thousandths:
                          1100 adds 10%. If omitted, it is 1000.'
                        format: int64
                        maximum: 1000000
                        minimum: 1
                        type: integer
                    type: object
                  customMeters:
                    description: CustomMeters lists the CustomMeters that are charged,
                      at the PriceBook's customRates.
                    items:
                      description: CustomMeterPricing charges the usage of one CustomMeter.
                      properties:
                        margins:
                          description: |-
                            Margins adjust the PriceBook's rates, without rounding. If omitted, they apply
                            unchanged.
                          properties:
                            absoluteMicros:
                              description: |-
                                AbsoluteMicros is added to the rate, in millionths of the currency per
                                unit of the meter.
                              format: int64
                              type: integer
                            factorMilli:
                              description: 'FactorMilli multiplies the rate, in thousandths:
                                1250 adds 25%.'
                              format: int64
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: absoluteMicros and factorMilli are mutually exclusive
                              — set only one
                            rule: '!(has(self.absoluteMicros) && has(self.factorMilli))'
                          - message: absoluteMicros must be >= 0
                            rule: '!has(self.absoluteMicros) || self.absoluteMicros
                              >= 0'
                          - message: factorMilli must be >= 0
                            rule: '!has(self.factorMilli) || self.factorMilli >= 0'
                        monthly:
                          description: Monthly sets an included quantity, rounding
                            or tiers for each calendar month.
                          properties:
                            included:
                              description: Included is the quantity that is free.
                                It is subtracted after rounding.
                              maxLength: 37
                              type: string
                              x-kubernetes-validations:
                              - message: must be a quoted plain decimal with at most
                                  18 digits on each side of the point, such as "0.031"
                                rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                              - message: 'must not be negative: remove the sign, as
                                  in "0.031"'
                                rule: '!self.startsWith(''-'')'
                            per:
                              description: |-
                                Per Month counts roundUpTo, included and upTo in unit-months instead of unit-hours, so
                                that they follow the length of the month. It applies to meters that count hours.
                              enum:
                              - Hour
                              - Month
                              type: string
                            roundUpTo:
                              description: RoundUpTo rounds the quantity up to a multiple
                                of this value.
                              maxLength: 37
                              type: string
                              x-kubernetes-validations:
                              - message: must be above zero, such as "1"
                                rule: self.matches('[1-9]')
                              - message: must be a quoted plain decimal with at most
                                  18 digits on each side of the point, such as "0.031"
                                rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                              - message: 'must not be negative: remove the sign, as
                                  in "0.031"'
                                rule: '!self.startsWith(''-'')'
                            scope:
                              description: |-
                                Scope is Subscription, the default, or Account to add up the Subscriptions to this
                                Offering of a BillingAccount, or of a namespace that has none.
                              enum:
                              - Subscription
                              - Account
                              type: string
                            tiers:
                              description: Tiers weight the quantity that remains.
                              properties:
                                mode:
                                  description: |-
                                    Mode is Graduated to apply each factor to the quantity within its step, or Volume to
                                    apply the factor of the step that is reached to all of it.
                                  enum:
                                  - Graduated
                                  - Volume
                                  type: string
                                steps:
                                  description: Steps are in ascending order of upTo,
                                    which only the last omits.
                                  items:
                                    description: A TierStep is a range of quantities
                                      with one price factor.
                                    properties:
                                      factorMilli:
                                        description: 'FactorMilli multiplies the price,
                                          in thousandths: 800 is 20% less.'
                                        format: int64
                                        maximum: 1000000
                                        minimum: 0
                                        type: integer
                                      upTo:
                                        description: UpTo is the inclusive upper bound.
                                        maxLength: 37
                                        type: string
                                        x-kubernetes-validations:
                                        - message: must be a quoted plain decimal
                                            with at most 18 digits on each side of
                                            the point, such as "0.031"
                                          rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                                        - message: 'must not be negative: remove the
                                            sign, as in "0.031"'
                                          rule: '!self.startsWith(''-'')'
                                    required:
                                    - factorMilli
                                    type: object
                                  maxItems: 20
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                                  x-kubernetes-validations:
                                  - message: 'the last step, and no other, must omit
                                      upTo, as in [{upTo: "1000", factorMilli: 1000},
                                      {factorMilli: 800}]'
                                    rule: size(self) == 0 || !has(self[size(self)
                                      - 1].upTo) && self.exists_one(s, !has(s.upTo))
                              required:
                              - mode
                              - steps
                              type: object
                          type: object
                        name:
                          description: Name of the CustomMeter.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: must be the name of a CustomMeter, such as api-calls
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                              && self != 'subscription'
                      required:
                      - name
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  resourcePricing:
                    description: |-
                      ResourcePricing lists the usage meters. Usage is charged at the rates of the
                      PriceBook that was active when it was measured.
                    items:
                      description: A Meter charges one kind of usage.
                      properties:
                        basis:
                          description: |-
                            Basis selects the quantity of cpuHour, ramGbHour or gpuHour: Usage, Request, or
                            Max for the larger of both in each container and hour. If omitted, it is Usage.
                          enum:
                          - Usage
                          - Request
                          - Max
                          type: string
                        margins:
                          description: Margins adjust the PriceBook rate. If omitted,
                            the rate applies unchanged.
                          properties:
                            absoluteMicros:
                              description: |-
                                AbsoluteMicros is added to the rate, in millionths of the currency per
                                unit of the meter.
                              format: int64
                              type: integer
                            factorMilli:
                              description: 'FactorMilli multiplies the rate, in thousandths:
                                1250 adds 25%.'
                              format: int64
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: absoluteMicros and factorMilli are mutually exclusive
                              — set only one
                            rule: '!(has(self.absoluteMicros) && has(self.factorMilli))'
                          - message: absoluteMicros must be >= 0
                            rule: '!has(self.absoluteMicros) || self.absoluteMicros
                              >= 0'
                          - message: factorMilli must be >= 0
                            rule: '!has(self.factorMilli) || self.factorMilli >= 0'
                        monthly:
                          description: Monthly sets an included quantity, rounding
                            or tiers for each calendar month.
                          properties:
                            included:
                              description: Included is the quantity that is free.
                                It is subtracted after rounding.
                              maxLength: 37
                              type: string
                              x-kubernetes-validations:
                              - message: must be a quoted plain decimal with at most
                                  18 digits on each side of the point, such as "0.031"
                                rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                              - message: 'must not be negative: remove the sign, as
                                  in "0.031"'
                                rule: '!self.startsWith(''-'')'
                            per:
                              description: |-
                                Per Month counts roundUpTo, included and upTo in unit-months instead of unit-hours, so
                                that they follow the length of the month. It applies to meters that count hours.
                              enum:
                              - Hour
                              - Month
                              type: string
                            roundUpTo:
                              description: RoundUpTo rounds the quantity up to a multiple
                                of this value.
                              maxLength: 37
                              type: string
                              x-kubernetes-validations:
                              - message: must be above zero, such as "1"
                                rule: self.matches('[1-9]')
                              - message: must be a quoted plain decimal with at most
                                  18 digits on each side of the point, such as "0.031"
                                rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                              - message: 'must not be negative: remove the sign, as
                                  in "0.031"'
                                rule: '!self.startsWith(''-'')'
                            scope:
                              description: |-
                                Scope is Subscription, the default, or Account to add up the Subscriptions to this
                                Offering of a BillingAccount, or of a namespace that has none.
                              enum:
                              - Subscription
                              - Account
                              type: string
                            tiers:
                              description: Tiers weight the quantity that remains.
                              properties:
                                mode:
                                  description: |-
                                    Mode is Graduated to apply each factor to the quantity within its step, or Volume to
                                    apply the factor of the step that is reached to all of it.
                                  enum:
                                  - Graduated
                                  - Volume
                                  type: string
                                steps:
                                  description: Steps are in ascending order of upTo,
                                    which only the last omits.
                                  items:
                                    description: A TierStep is a range of quantities
                                      with one price factor.
                                    properties:
                                      factorMilli:
                                        description: 'FactorMilli multiplies the price,
                                          in thousandths: 800 is 20% less.'
                                        format: int64
                                        maximum: 1000000
                                        minimum: 0
                                        type: integer
                                      upTo:
                                        description: UpTo is the inclusive upper bound.
                                        maxLength: 37
                                        type: string
                                        x-kubernetes-validations:
                                        - message: must be a quoted plain decimal
                                            with at most 18 digits on each side of
                                            the point, such as "0.031"
                                          rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                                        - message: 'must not be negative: remove the
                                            sign, as in "0.031"'
                                          rule: '!self.startsWith(''-'')'
                                    required:
                                    - factorMilli
                                    type: object
                                  maxItems: 20
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                                  x-kubernetes-validations:
                                  - message: 'the last step, and no other, must omit
                                      upTo, as in [{upTo: "1000", factorMilli: 1000},
                                      {factorMilli: 800}]'
                                    rule: size(self) == 0 || !has(self[size(self)
                                      - 1].upTo) && self.exists_one(s, !has(s.upTo))
                              required:
                              - mode
                              - steps
                              type: object
                          type: object
                        name:
                          description: |-
                            Name identifies the metered resource. A meter named subscription charges
                            nothing; use subscriptionFee for fees.
                          enum:
                          - subscription
                          - cpuHour
                          - gpuHour
                          - ramGbHour
                          - pvGbHour
                          - networkGb
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: basis applies only to cpuHour, ramGbHour and gpuHour;
                          remove it from this meter
                        rule: '!has(self.basis) || self.name in [''cpuHour'', ''ramGbHour'',
                          ''gpuHour'']'
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  shareIdle:
                    description: |-
                      ShareIdle adds a share of the cluster's idle cost to each meter when a month is
                      closed, in proportion to the billed quantity and without margins. It requires a
                      CostJob with collectIdle.
                    type: boolean
                  subscriptionFee:
                    description: SubscriptionFee is charged every period, regardless
                      of usage.
                    properties:
                      billMinPeriods:
                        description: |-
                          BillMinPeriods charges a Subscription that ends early for the rest of minPeriods,
                          each period when it is due. A partial first period counts as one.
                        type: boolean
                      currency:
                        description: |-
                          Currency is the ISO 4217 code that the fee is charged in, for example EUR.
                          If omitted, each charge takes the currency of the active PriceBook.
                        pattern: ^[A-Z]{3}$
                        type: string
                        x-kubernetes-validations:
                        - message: must be an ISO 4217 code of three capital letters,
                            such as EUR
                          rule: self.matches('^[A-Z]{3}$')
                      minPeriods:
                        description: |-
                          MinPeriods is the number of periods that must elapse after activation before a
                          deleted Subscription's finalizer is removed. The time after deactivation is
                          charged only with billMinPeriods.
                        format: int32
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      period:
                        description: |-
                          Period is the length of a billing period and must not be zero. With ActivatedAt
                          it is a number of hours, minutes or seconds with a unit: 1h, 90m, 3600s. With a
                          boundary alignment it is a number of hours, days or months with an optional
                          unit: "2" or 2h, "7" or 7d, "3" or 3mo.
                        maxLength: 8
                        type: string
                      priceMicros:
                        description: |-
                          PriceMicros is the price of one period, in millionths of the currency:
                          19000000 is 19.00.
                        format: int64
                        minimum: 1
                        type: integer
                      proration:
                        description: |-
                          Proration Exact charges the first and the last period for the active time only, by
                          the real length of that period. If omitted, a month counts as 30.4375 days and the
                          last period is charged in full.
                        enum:
                        - Exact
                        type: string
                      tickAlignment:
                        description: |-
                          TickAlignment determines when the fee is due: at intervals from the activation
                          time, or on UTC hour, day or month boundaries.
                        enum:
                        - ActivatedAt
                        - HourBoundary
                        - DayBoundary
                        - MonthBoundary
                        type: string
                    required:
                    - period
                    - priceMicros
                    - tickAlignment
                    type: object
                    x-kubernetes-validations:
                    - message: period must be a Go duration (e.g. '1h') for ActivatedAt
                        alignment, or a plain integer for boundary alignments
                      rule: 'self.tickAlignment == ''ActivatedAt'' ? self.period.matches(''^0*[1-9][0-9]*[hms]$'')
                        : self.tickAlignment == ''HourBoundary'' ? self.period.matches(''^0*[1-9][0-9]{0,5}h?$'')
                        : self.tickAlignment == ''DayBoundary'' ? self.period.matches(''^0*[1-9][0-9]{0,4}d?$'')
                        : self.period.matches(''^0*[1-9][0-9]{0,2}(mo)?$'')'
                    - message: 'billMinPeriods requires a minPeriods of at most 100000,
                        as in {minPeriods: 12, billMinPeriods: true}'
                      rule: '!has(self.billMinPeriods) || !self.billMinPeriods ||
                        (has(self.minPeriods) && self.minPeriods <= 100000)'
                type: object
            required:
            - pricing
            type: object
            x-kubernetes-validations:
            - message: offering spec is immutable
              rule: self == oldSelf
          status:
            description: Status reports readiness and the published prices.
            properties:
              conditions:
                description: |-
                  Conditions report whether the Offering accepts Subscriptions (Ready), whether
                  its prices are published (PricingResolved), what blocks its deletion (Deleting)
                  and whether the last reconcile succeeded (Synced).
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
              ready:
                description: Ready is the status of the Ready condition.
                type: string
              resolvedPricing:
                description: |-
                  ResolvedPricing is a snapshot of the prices when the Offering became ready, and
                  is never updated. Usage is charged at the rates that were active when it was
                  measured, which may differ.
                properties:
                  customRates:
                    description: CustomRates lists the rates of the CustomMeters in
                      the spec, with margins applied.
                    items:
                      description: A ResolvedCustomRate is the published price of
                        a CustomMeter's class.
                      properties:
                        class:
                          description: Class is omitted for the rate of all other
                            classes.
                          type: string
                        meter:
                          description: Meter is the name of the CustomMeter.
                          type: string
                        per:
                          description: Per is Month if the price is divided by the
                            hours of each calendar month.
                          enum:
                          - Hour
                          - Month
                          type: string
                        price:
                          description: Price is the decimal price of one unit, with
                            the margin applied.
                          type: string
                        type:
                          description: 'Type is how the CustomMeter is measured: Gauge,
                            Counter or Declared.'
                          type: string
                        unit:
                          description: Unit is the CustomMeter's unit.
                          type: string
                      required:
                      - meter
                      - price
                      - unit
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  meters:
                    description: Meters lists the unit price of each meter in the
                      spec.
                    items:
                      description: A ResolvedMeter is the price for one kind of usage.
                      properties:
                        includedUsage:
                          description: IncludedUsage is reserved; it is never set.
                          properties:
                            unit:
                              description: Unit is the unit of the quantity.
                              type: string
                            value:
                              description: Value is the included quantity.
                              format: int64
                              type: integer
                          required:
                          - unit
                          - value
                          type: object
                        name:
                          description: Name identifies the metered resource.
                          enum:
                          - subscription
                          - cpuHour
                          - gpuHour
                          - ramGbHour
                          - pvGbHour
                          - networkGb
                          type: string
                        unitPriceMicros:
                          description: |-
                            UnitPriceMicros is the price of one unit with the margin applied, in
                            millionths of the currency.
                          format: int64
                          type: integer
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  resolvedAt:
                    description: ResolvedAt is when the prices were published.
                    format: date-time
                    type: string
                    x-kubernetes-validations:
                    - message: must be a time from 1970 to 9998
                      rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
                  subscriptionFee:
                    description: SubscriptionFee is the fee from the spec, with an
                      explicit unit in its period.
                    properties:
                      billMinPeriods:
                        description: |-
                          BillMinPeriods charges a Subscription that ends early for the rest of minPeriods,
                          each period when it is due. A partial first period counts as one.
                        type: boolean
                      currency:
                        description: |-
                          Currency is the ISO 4217 code that the fee is charged in, for example EUR.
                          If omitted, each charge takes the currency of the active PriceBook.
                        pattern: ^[A-Z]{3}$
                        type: string
                        x-kubernetes-validations:
                        - message: must be an ISO 4217 code of three capital letters,
                            such as EUR
                          rule: self.matches('^[A-Z]{3}$')
                      minPeriods:
                        description: |-
                          MinPeriods is the number of periods that must elapse after activation before a
                          deleted Subscription's finalizer is removed. The time after deactivation is
                          charged only with billMinPeriods.
                        format: int32
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      period:
                        description: |-
                          Period is the length of a billing period and must not be zero. With ActivatedAt
                          it is a number of hours, minutes or seconds with a unit: 1h, 90m, 3600s. With a
                          boundary alignment it is a number of hours, days or months with an optional
                          unit: "2" or 2h, "7" or 7d, "3" or 3mo.
                        maxLength: 8
                        type: string
                      priceMicros:
                        description: |-
                          PriceMicros is the price of one period, in millionths of the currency:
                          19000000 is 19.00.
                        format: int64
                        minimum: 1
                        type: integer
                      proration:
                        description: |-
                          Proration Exact charges the first and the last period for the active time only, by
                          the real length of that period. If omitted, a month counts as 30.4375 days and the
                          last period is charged in full.
                        enum:
                        - Exact
                        type: string
                      tickAlignment:
                        description: |-
                          TickAlignment determines when the fee is due: at intervals from the activation
                          time, or on UTC hour, day or month boundaries.
                        enum:
                        - ActivatedAt
                        - HourBoundary
                        - DayBoundary
                        - MonthBoundary
                        type: string
                    required:
                    - period
                    - priceMicros
                    - tickAlignment
                    type: object
                    x-kubernetes-validations:
                    - message: period must be a Go duration (e.g. '1h') for ActivatedAt
                        alignment, or a plain integer for boundary alignments
                      rule: 'self.tickAlignment == ''ActivatedAt'' ? self.period.matches(''^0*[1-9][0-9]*[hms]$'')
                        : self.tickAlignment == ''HourBoundary'' ? self.period.matches(''^0*[1-9][0-9]{0,5}h?$'')
                        : self.tickAlignment == ''DayBoundary'' ? self.period.matches(''^0*[1-9][0-9]{0,4}d?$'')
                        : self.period.matches(''^0*[1-9][0-9]{0,2}(mo)?$'')'
                    - message: 'billMinPeriods requires a minPeriods of at most 100000,
                        as in {minPeriods: 12, billMinPeriods: true}'
                      rule: '!has(self.billMinPeriods) || !self.billMinPeriods ||
                        (has(self.minPeriods) && self.minPeriods <= 100000)'
                required:
                - meters
                - resolvedAt
                type: object
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .status.ready
    served: true
    storage: true
    subresources:
      status: {}
