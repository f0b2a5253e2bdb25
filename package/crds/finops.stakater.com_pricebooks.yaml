---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: pricebooks.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: PriceBook
    listKind: PriceBookList
    plural: pricebooks
    singular: pricebook
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.active
      name: Active
      type: boolean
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
          A PriceBook lists resource rates. One PriceBook is elected as active across all
          namespaces. The election prefers those annotated with
          finops.stakater.com/active="true", then the currently active one, then any
          other. Among equal candidates the newest wins.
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
            description: Spec is the price list.
            properties:
              currency:
                description: |-
                  Currency is the ISO 4217 code of the rates, for example EUR. Amounts are never
                  converted between currencies.
                pattern: ^[A-Z]{3}$
                type: string
                x-kubernetes-validations:
                - message: must be an ISO 4217 code of three capital letters, such
                    as EUR
                  rule: self.matches('^[A-Z]{3}$')
              customRates:
                description: CustomRates are the unit prices of CustomMeters.
                items:
                  description: A CustomRate is the unit price of a CustomMeter.
                  properties:
                    class:
                      description: |-
                        Class limits the rate to one class. If omitted, the rate applies to every class
                        that has none of its own.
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
                    per:
                      description: |-
                        Per is Hour, the default, or Month to divide the price by the hours of each calendar
                        month. Month suits only unit-hours: a Gauge, a declared meter, or a Counter whose
                        unit ends in Hours.
                      enum:
                      - Hour
                      - Month
                      type: string
                    price:
                      description: Price is the price of one unit, such as "0.10".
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
                  - price
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-type: atomic
              example:
                description: |-
                  Example marks the rates as placeholders. Usage is charged with them, but a month with
                  such charges does not close until it is re-rated.
                type: boolean
              rates:
                description: |-
                  Rates are the unit prices. A PriceBook in currency mode is not ready without
                  this field. An empty object sets all OpenCost prices to zero and bills no usage.
                properties:
                  cpuHour:
                    description: CPUHour is the price per vCPU-hour.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  gpuHour:
                    description: GPUHour is the price per GPU-hour.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  networkGiB:
                    description: |-
                      NetworkGiB is the price per GiB of network traffic, regardless of direction or
                      destination.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  pvGbHour:
                    description: PVGbHour is the price per GiB-hour of persistent
                      volume storage.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  ramGbHour:
                    description: RAMGbHour is the price per GiB-hour of memory.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  spotCPUHour:
                    description: |-
                      SpotCPUHour is the price per vCPU-hour on spot nodes. It is sent to OpenCost but
                      not used for charges.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  spotRAMGbHour:
                    description: |-
                      SpotRAMGbHour is the price per GiB-hour of memory on spot nodes. It is sent to
                      OpenCost but not used for charges.
                    pattern: ^([0-9]+(\.[0-9]+)?)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a plain decimal such as "0.031"
                      rule: self.matches('^([0-9]+([.][0-9]+)?)?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                type: object
              scheduled:
                description: |-
                  Scheduled lists dated changes. Each overrides the rates that it lists from its hour
                  on, whenever that hour is collected.
                items:
                  description: ScheduledRates change rates from a given hour on.
                  properties:
                    customRates:
                      description: CustomRates replace those of the same meter and
                        class, or are added.
                      items:
                        description: A CustomRate is the unit price of a CustomMeter.
                        properties:
                          class:
                            description: |-
                              Class limits the rate to one class. If omitted, the rate applies to every class
                              that has none of its own.
                            maxLength: 128
                            pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                            type: string
                          meter:
                            description: Meter is the name of the CustomMeter.
                            maxLength: 63
                            type: string
                            x-kubernetes-validations:
                            - message: must be the name of a CustomMeter, such as
                                api-calls
                              rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                && self != 'subscription'
                          per:
                            description: |-
                              Per is Hour, the default, or Month to divide the price by the hours of each calendar
                              month. Month suits only unit-hours: a Gauge, a declared meter, or a Counter whose
                              unit ends in Hours.
                            enum:
                            - Hour
                            - Month
                            type: string
                          price:
                            description: Price is the price of one unit, such as "0.10".
                            maxLength: 37
                            type: string
                            x-kubernetes-validations:
                            - message: must be a quoted plain decimal with at most
                                18 digits on each side of the point, such as "0.031"
                              rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                            - message: 'must not be negative: remove the sign, as
                                in "0.031"'
                              rule: '!self.startsWith(''-'')'
                        required:
                        - meter
                        - price
                        type: object
                      maxItems: 1000
                      type: array
                      x-kubernetes-list-type: atomic
                    from:
                      description: From is the first hour of the rates.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a full UTC hour, such as 2027-06-01T00:00:00Z
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z') && int(self) % 3600 ==
                          0 && self.getMilliseconds() == 0
                    rates:
                      description: Rates replace the built-in rates of the same name.
                      properties:
                        cpuHour:
                          description: CPUHour replaces rates.cpuHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        gpuHour:
                          description: GPUHour replaces rates.gpuHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        networkGiB:
                          description: NetworkGiB replaces rates.networkGiB.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        pvGbHour:
                          description: PVGbHour replaces rates.pvGbHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        ramGbHour:
                          description: RAMGbHour replaces rates.ramGbHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        spotCPUHour:
                          description: SpotCPUHour replaces rates.spotCPUHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                        spotRAMGbHour:
                          description: SpotRAMGbHour replaces rates.spotRAMGbHour.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                      type: object
                  required:
                  - from
                  type: object
                maxItems: 36
                type: array
                x-kubernetes-list-type: atomic
              valuationMode:
                description: |-
                  ValuationMode determines how the rates are interpreted. Only currency (an amount
                  per unit) is implemented. A percent PriceBook can become active, but it prices
                  no usage and is not sent to OpenCost.
                enum:
                - currency
                - percent
                type: string
            required:
            - currency
            - valuationMode
            type: object
          status:
            description: Status reports whether the PriceBook is valid and active.
            properties:
              active:
                description: Active is true for the cluster's active PriceBook.
                type: boolean
              activePricing:
                additionalProperties:
                  type: string
                description: |-
                  ActivePricing is the pricing document sent to OpenCost. It is set only while the
                  PriceBook is active and ready.
                type: object
              conditions:
                description: |-
                  Conditions report whether the rates are valid (Ready), whether the PriceBook was
                  elected (Active) and whether the last reconcile succeeded (Synced).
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
              observedGeneration:
                description: ObservedGeneration is the last reconciled generation.
                format: int64
                type: integer
              observedPrices:
                description: |-
                  ObservedPrices is set on the active PriceBook. The controller compares it
                  with the spec to warn about a new currency or a large rate change.
                properties:
                  currency:
                    description: Currency is the ISO 4217 code.
                    type: string
                  rateMicros:
                    additionalProperties:
                      format: int64
                      type: integer
                    description: RateMicros are the last usable rates by name, in
                      millionths of the currency.
                    type: object
                required:
                - currency
                type: object
              ready:
                description: 'Ready is the status of the Ready condition: True if
                  the rates are valid.'
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
