---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: custommeters.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: CustomMeter
    listKind: CustomMeterList
    plural: custommeters
    singular: custommeter
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .spec.unit
      name: UNIT
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A CustomMeter defines a kind of usage that Offerings can charge
          for.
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
            description: Spec defines what is measured.
            properties:
              declared:
                description: |-
                  Declared takes the quantity from each Subscription's spec.quantities, multiplied
                  by its active time in hours.
                type: object
              displayName:
                description: DisplayName is shown in place of the name, for example
                  Block storage.
                maxLength: 100
                pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                type: string
              prometheus:
                description: Prometheus measures the quantity with a query.
                properties:
                  classLabel:
                    description: ClassLabel names the label whose value selects the
                      rate.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: must be a Prometheus label name, such as storageclass
                      rule: self.matches('^[a-zA-Z_][a-zA-Z0-9_.]*$')
                  distinctLabels:
                    description: |-
                      DistinctLabels always tell counters apart, such as a gateway's own label service. Series
                      that differ in one are billed separately even if their values agree.
                    items:
                      maxLength: 253
                      pattern: ^[a-zA-Z_][a-zA-Z0-9_.]*$
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  divisor:
                    description: 'Divisor converts values to the unit: "1073741824"
                      turns bytes into GiB.'
                    maxLength: 37
                    type: string
                    x-kubernetes-validations:
                    - message: must be above zero, such as "1073741824"
                      rule: self.matches('[1-9]')
                    - message: must be a quoted plain decimal with at most 18 digits
                        on each side of the point, such as "0.031"
                      rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                    - message: 'must not be negative: remove the sign, as in "0.031"'
                      rule: '!self.startsWith(''-'')'
                  healthQuery:
                    description: |-
                      HealthQuery returns a series for each healthy exporter. An hour is doubtful if one was
                      down for over five minutes, or if the result was empty. If omitted, the exporters are
                      the targets that the query's series come from.
                    maxLength: 4096
                    type: string
                  ignoreLabels:
                    description: |-
                      IgnoreLabels do not identify a counter, such as the label of a Prometheus replica.
                      Series that differ only in them are copies, and are billed once.
                    items:
                      maxLength: 253
                      pattern: ^[a-zA-Z_][a-zA-Z0-9_.]*$
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  minimumQuery:
                    description: |-
                      MinimumQuery is a PromQL expression for the least increase per second that is billed, such
                      as a pod's CPU request. Each workload's hour counts the larger of both. It needs the type Counter.
                    maxLength: 16384
                    type: string
                  namespaceLabel:
                    description: |-
                      NamespaceLabel names the label whose value is the namespace that a series is billed to,
                      such as exported_namespace. If omitted, it is namespace.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: must be a Prometheus label name, such as exported_namespace
                      rule: self.matches('^[a-zA-Z_][a-zA-Z0-9_.]*$')
                  query:
                    description: |-
                      Query is a PromQL expression for a Gauge, and a series selector for a Counter. An
                      edit applies to the hours that are not final.
                    maxLength: 16384
                    minLength: 1
                    type: string
                  startTimeQuery:
                    description: |-
                      StartTimeQuery selects series whose value is the Unix time at which the counter with
                      the same labels started from zero. Without one, a series' first sample is not billed.
                    maxLength: 4096
                    type: string
                  subtractQuery:
                    description: |-
                      SubtractQuery selects a second counter, such as of cached tokens. Its increases are
                      subtracted per namespace, class and hour, but never below zero. It needs the type Counter.
                    maxLength: 16384
                    type: string
                  type:
                    description: |-
                      Type is Gauge for a level, which is evaluated at the end of each minute and gives
                      unit-hours, or Counter for a total, whose increases are added. It is immutable.
                    enum:
                    - Gauge
                    - Counter
                    type: string
                    x-kubernetes-validations:
                    - message: type is immutable; create another CustomMeter instead
                      rule: self == oldSelf
                required:
                - query
                - type
                type: object
                x-kubernetes-validations:
                - message: startTimeQuery and ignoreLabels apply only to type Counter;
                    aggregate a Gauge in its query
                  rule: self.type == 'Counter' || !has(self.startTimeQuery) && !has(self.ignoreLabels)
                - message: subtractQuery needs the type Counter; subtract in a Gauge's
                    query instead
                  rule: '!has(self.subtractQuery) || self.type == ''Counter'''
                - message: distinctLabels needs the type Counter; a Gauge's series
                    are always added
                  rule: '!has(self.distinctLabels) || self.type == ''Counter'''
                - message: minimumQuery needs the type Counter; take the maximum in
                    a Gauge's query instead
                  rule: '!has(self.minimumQuery) || self.type == ''Counter'''
              unit:
                description: Unit is what a rate prices, for example GiB-Hours or
                  Requests. It is immutable.
                maxLength: 40
                type: string
                x-kubernetes-validations:
                - message: must be letters, digits, spaces or any of -./_, such as
                    GiB-Hours
                  rule: self.matches('^[A-Za-z0-9][-A-Za-z0-9 ./_]*$')
                - message: unit is immutable; create another CustomMeter instead
                  rule: self == oldSelf
            required:
            - unit
            type: object
            x-kubernetes-validations:
            - message: 'set exactly one of prometheus and declared, such as declared:
                {}'
              rule: has(self.prometheus) != has(self.declared)
            - message: the kind of source is immutable; create another CustomMeter
                instead
              rule: has(self.prometheus) == has(oldSelf.prometheus)
          status:
            description: Status reports whether the meter can be used.
            properties:
              conditions:
                description: |-
                  Conditions report whether the meter can be used (Ready), what blocks its deletion
                  (Deleting) and whether the last reconcile succeeded (Synced).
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
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be up to 63 lowercase letters, digits and hyphens,
            such as api-calls; subscription is reserved
          rule: self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')
            && self.metadata.name != 'subscription'
    served: true
    storage: true
    subresources:
      status: {}
