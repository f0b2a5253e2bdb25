---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: billingaccounts.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: BillingAccount
    listKind: BillingAccountList
    plural: billingaccounts
    singular: billingaccount
  scope: Cluster
  versions:
  - additionalPrinterColumns:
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
        description: A BillingAccount is a customer. It gets one statement for all
          of its namespaces.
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
            description: Spec selects the namespaces and sets the contract.
            properties:
              billTo:
                description: BillTo is the addressee of the statements.
                properties:
                  address:
                    description: Address lists the lines of the postal address.
                    items:
                      description: A TextLine is one line of text on a statement.
                      maxLength: 200
                      type: string
                      x-kubernetes-validations:
                      - message: must be one line without control characters, such
                          as Acme GmbH
                        rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  costCenter:
                    description: CostCenter is the customer's cost center.
                    maxLength: 200
                    type: string
                    x-kubernetes-validations:
                    - message: must be one line without control characters, such as
                        Acme GmbH
                      rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                  email:
                    description: Email lists the customer's billing contacts.
                    items:
                      description: An EmailAddress is a mail address without a display
                        name.
                      maxLength: 254
                      type: string
                      x-kubernetes-validations:
                      - message: must be one mail address, such as billing@acme.example
                        rule: self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  name:
                    description: Name is the customer's legal name.
                    maxLength: 200
                    type: string
                    x-kubernetes-validations:
                    - message: must be one line without control characters, such as
                        Acme GmbH
                      rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                  reference:
                    description: Reference is the customer's own reference, such as
                      a purchase order.
                    maxLength: 200
                    type: string
                    x-kubernetes-validations:
                    - message: must be one line without control characters, such as
                        Acme GmbH
                      rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                type: object
              budget:
                description: Budget is the amount planned for each month. Exceeding
                  it deactivates nothing.
                properties:
                  amount:
                    description: Amount is the budget.
                    maxLength: 37
                    type: string
                    x-kubernetes-validations:
                    - message: must be above zero, such as "5000.00"
                      rule: self.matches('[1-9]')
                    - message: must be a quoted plain decimal below a trillion, such
                        as "800.00"
                      rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
                  currency:
                    description: Currency of the amount. Charges in other currencies
                      do not count.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be an ISO 4217 code of three capital letters,
                        such as EUR
                      rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                  thresholds:
                    description: |-
                      Thresholds are the percentages of the amount at which an event is emitted. If
                      omitted, there is one at 100.
                    items:
                      format: int32
                      maximum: 1000
                      minimum: 1
                      type: integer
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: set
                required:
                - amount
                - currency
                type: object
              credits:
                description: |-
                  Credits are prepaid amounts. They are drawn by earliest expiry, then id, and carry
                  over from month to month.
                items:
                  description: A Credit is a prepaid amount.
                  properties:
                    amount:
                      description: Amount is the total granted. It cannot be lowered
                        below what was drawn.
                      maxLength: 37
                      type: string
                      x-kubernetes-validations:
                      - message: must be a quoted plain decimal below a trillion,
                          such as "800.00"
                        rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
                    currency:
                      description: Currency of the amount. It pays only for charges
                        in this currency.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be an ISO 4217 code of three capital letters,
                          such as EUR
                        rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                    from:
                      description: From is the first month.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                    id:
                      description: ID names the credit on statements. What was drawn
                        is recorded under it.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be lowercase letters, digits, dots and hyphens,
                          such as contract-2027
                        rule: self.matches('^[a-z0-9][-a-z0-9.]*$')
                    meters:
                      description: |-
                        Meters limits the credit to these meters; subscription names the fee. If omitted, it
                        pays for all, and for a shortfall to the minimum.
                      items:
                        description: |-
                          An AnyMeterName is subscription for the fee, a built-in meter or a CustomMeter. That of a
                          CustomMeter can have a class, as in storage/ssd.
                        maxLength: 192
                        type: string
                        x-kubernetes-validations:
                        - message: must be subscription, a built-in meter such as
                            cpuHour, or the name of a CustomMeter
                          rule: self in ['cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour',
                            'networkGb'] || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/.+)?$')
                      maxItems: 106
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    offerings:
                      description: |-
                        Offerings limits the credit to the Subscriptions to these Offerings. If omitted, it
                        applies to all.
                      items:
                        description: An OfferingName is the namespace and name of
                          an Offering, such as catalogue/business.
                        maxLength: 317
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    recurring:
                      description: Recurring grants the amount again in each month.
                        What a month leaves does not carry over.
                      type: boolean
                    until:
                      description: Until is the last month, inclusive.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  required:
                  - amount
                  - currency
                  - id
                  type: object
                  x-kubernetes-validations:
                  - message: 'until must not precede from, as in from: 2027-01, until:
                      2027-12'
                    rule: '!has(self.from) || !has(self.until) || self.from <= self.until'
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              discounts:
                description: |-
                  Discounts reduce charges by a percentage. They do not stack: the largest that
                  applies to a meter and month is used.
                items:
                  description: A Discount reduces charges by a percentage.
                  properties:
                    from:
                      description: From is the first month.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                    id:
                      description: ID names the discount on statements.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be lowercase letters, digits, dots and hyphens,
                          such as contract-2027
                        rule: self.matches('^[a-z0-9][-a-z0-9.]*$')
                    meters:
                      description: |-
                        Meters limits the discount to these meters; subscription names the fee. If omitted,
                        it applies to all.
                      items:
                        description: |-
                          An AnyMeterName is subscription for the fee, a built-in meter or a CustomMeter. That of a
                          CustomMeter can have a class, as in storage/ssd.
                        maxLength: 192
                        type: string
                        x-kubernetes-validations:
                        - message: must be subscription, a built-in meter such as
                            cpuHour, or the name of a CustomMeter
                          rule: self in ['cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour',
                            'networkGb'] || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/.+)?$')
                      maxItems: 106
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    offerings:
                      description: |-
                        Offerings limits the discount to the Subscriptions to these Offerings. If omitted, it
                        applies to all.
                      items:
                        description: An OfferingName is the namespace and name of
                          an Offering, such as catalogue/business.
                        maxLength: 317
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    percent:
                      description: Percent is the reduction, from "0" to "100".
                      maxLength: 37
                      type: string
                      x-kubernetes-validations:
                      - message: must be a percentage from 0 to 100, such as "10"
                        rule: self.matches('^0*([0-9]{1,2}([.][0-9]+)?|100([.]0+)?)$')
                      - message: must be a quoted plain decimal with at most 18 digits
                          on each side of the point, such as "0.031"
                        rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                      - message: 'must not be negative: remove the sign, as in "0.031"'
                        rule: '!self.startsWith(''-'')'
                    until:
                      description: Until is the last month, inclusive.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  required:
                  - id
                  - percent
                  type: object
                  x-kubernetes-validations:
                  - message: 'until must not precede from, as in from: 2027-01, until:
                      2027-12'
                    rule: '!has(self.from) || !has(self.until) || self.from <= self.until'
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              minimum:
                description: Minimum is the least that a month costs after discounts.
                properties:
                  amount:
                    description: Amount is the minimum per month.
                    maxLength: 37
                    type: string
                    x-kubernetes-validations:
                    - message: must be a quoted plain decimal below a trillion, such
                        as "800.00"
                      rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
                  currency:
                    description: Currency of the amount. Charges in other currencies
                      do not count.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be an ISO 4217 code of three capital letters,
                        such as EUR
                      rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                  from:
                    description: From is the first month.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be a month such as 2027-01
                      rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  until:
                    description: Until is the last month, inclusive.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be a month such as 2027-01
                      rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                required:
                - amount
                - currency
                type: object
                x-kubernetes-validations:
                - message: 'until must not precede from, as in from: 2027-01, until:
                    2027-12'
                  rule: '!has(self.from) || !has(self.until) || self.from <= self.until'
              namespaceSelector:
                description: |-
                  NamespaceSelector selects the namespaces whose Subscriptions are billed to the
                  account. It must not be empty.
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
                    {finops.stakater.com/account: acme}'
                  rule: has(self.matchLabels) && size(self.matchLabels) > 0 || has(self.matchExpressions)
                    && size(self.matchExpressions) > 0
              surcharges:
                description: Surcharges add a percentage of the charges after discounts.
                  Each is a line of its own.
                items:
                  description: A Surcharge adds a percentage of the charges after
                    discounts, such as for a support plan.
                  properties:
                    currency:
                      description: Currency of the minimum. If omitted, it is that
                        of the account's charges.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be an ISO 4217 code of three capital letters,
                          such as EUR
                        rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                    displayName:
                      description: DisplayName names the surcharge on statements.
                        If omitted, the id does.
                      maxLength: 200
                      type: string
                      x-kubernetes-validations:
                      - message: must be one line without control characters, such
                          as Acme GmbH
                        rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                    from:
                      description: From is the first month.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                    id:
                      description: ID identifies the surcharge.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: must be lowercase letters, digits, dots and hyphens,
                          such as contract-2027
                        rule: self.matches('^[a-z0-9][-a-z0-9.]*$')
                    meters:
                      description: |-
                        Meters limits the charges that count to these meters; subscription names the fee. If
                        omitted, all count.
                      items:
                        description: |-
                          An AnyMeterName is subscription for the fee, a built-in meter or a CustomMeter. That of a
                          CustomMeter can have a class, as in storage/ssd.
                        maxLength: 192
                        type: string
                        x-kubernetes-validations:
                        - message: must be subscription, a built-in meter such as
                            cpuHour, or the name of a CustomMeter
                          rule: self in ['cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour',
                            'networkGb'] || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/.+)?$')
                      maxItems: 106
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    minimum:
                      description: Minimum is the least that the surcharge adds to
                        a month.
                      maxLength: 37
                      type: string
                      x-kubernetes-validations:
                      - message: must be a quoted plain decimal below a trillion,
                          such as "800.00"
                        rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
                    offerings:
                      description: |-
                        Offerings limits the surcharge to the Subscriptions to these Offerings. If omitted, it
                        applies to all.
                      items:
                        description: An OfferingName is the namespace and name of
                          an Offering, such as catalogue/business.
                        maxLength: 317
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    percent:
                      description: Percent is the addition, from "0" to "1000".
                      maxLength: 37
                      type: string
                      x-kubernetes-validations:
                      - message: must be a percentage from 0 to 1000, such as "15"
                        rule: self.matches('^0*([0-9]{1,3}([.][0-9]+)?|1000([.]0+)?)$')
                      - message: must be a quoted plain decimal with at most 18 digits
                          on each side of the point, such as "0.031"
                        rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                      - message: 'must not be negative: remove the sign, as in "0.031"'
                        rule: '!self.startsWith(''-'')'
                    until:
                      description: Until is the last month, inclusive.
                      maxLength: 16
                      type: string
                      x-kubernetes-validations:
                      - message: must be a month such as 2027-01
                        rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  required:
                  - id
                  - percent
                  type: object
                  x-kubernetes-validations:
                  - message: 'until must not precede from, as in from: 2027-01, until:
                      2027-12'
                    rule: '!has(self.from) || !has(self.until) || self.from <= self.until'
                maxItems: 20
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
            required:
            - namespaceSelector
            type: object
          status:
            description: Status reports totals and credit balances.
            properties:
              budgetAlerts:
                description: BudgetAlerts records the budget thresholds whose event
                  was emitted.
                properties:
                  period:
                    description: Period is the month, such as 2027-01.
                    type: string
                  thresholds:
                    description: Thresholds are percentages of the budget.
                    items:
                      format: int32
                      type: integer
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - period
                type: object
              conditions:
                description: |-
                  Conditions report whether the spec is applied (Ready), whether another account selects
                  one of the namespaces (NamespaceConflict), whether the month's cost
                  is above the budget (BudgetExceeded) and whether the last reconcile succeeded (Synced).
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
              credits:
                description: Credits lists the balance of each credit, including a
                  drawn one that is no longer in the spec.
                items:
                  description: A CreditBalance is the state of a prepaid credit, in
                    decimal amounts.
                  properties:
                    balance:
                      description: Balance is the amount minus what is drawn, estimated
                        or expired.
                      type: string
                    currency:
                      description: Currency of the amounts.
                      type: string
                    drawn:
                      description: Drawn is what closes and re-ratings have booked.
                      type: string
                    estimated:
                      description: Estimated is what the open months would draw.
                      type: string
                    expired:
                      description: Expired is what was left after the credit's last
                        month.
                      type: string
                    id:
                      description: ID is the credit's id.
                      type: string
                  required:
                  - balance
                  - currency
                  - drawn
                  - estimated
                  - expired
                  - id
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              lastMonth:
                description: LastMonth is the total of the previous month.
                properties:
                  period:
                    description: Period is the month, such as 2027-01.
                    type: string
                  provisional:
                    description: Provisional is true until the month is closed.
                    type: boolean
                  total:
                    additionalProperties:
                      type: string
                    description: Total maps each currency code to a decimal amount.
                    type: object
                    x-kubernetes-map-type: atomic
                required:
                - period
                type: object
              monthToDate:
                description: MonthToDate is the current month so far, with estimated
                  terms, discounts and credits.
                properties:
                  period:
                    description: Period is the month, such as 2027-01.
                    type: string
                  provisional:
                    description: Provisional is true until the month is closed.
                    type: boolean
                  total:
                    additionalProperties:
                      type: string
                    description: Total maps each currency code to a decimal amount.
                    type: object
                    x-kubernetes-map-type: atomic
                required:
                - period
                type: object
              recordedUID:
                description: |-
                  RecordedUID is the uid under which the account and its credits are recorded. After a
                  restore from a backup it is that of the original object.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
