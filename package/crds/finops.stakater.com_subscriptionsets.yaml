---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: subscriptionsets.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: SubscriptionSet
    listKind: SubscriptionSetList
    plural: subscriptionsets
    singular: subscriptionset
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .status.conditions[?(@.type=='Covered')].status
      name: COVERED
      type: string
    - jsonPath: .status.selected
      name: SELECTED
      type: integer
    - jsonPath: .status.active
      name: ACTIVE
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A SubscriptionSet keeps one Subscription in each selected namespace, which meters that
          namespace.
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
            description: Spec selects the namespaces and the Offering.
            properties:
              namespaceSelector:
                description: NamespaceSelector selects the namespaces to bill. An
                  empty selector selects all.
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
              prune:
                description: |-
                  Prune allows the set to end Subscriptions, which is permanent: those of namespaces
                  that are no longer selected, those with another Offering or parent than the
                  template, and all of them when the set is deleted.
                type: boolean
              template:
                description: Template describes the Subscription of each namespace.
                properties:
                  metadata:
                    description: Metadata is added to each Subscription.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations of each Subscription.
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        description: Labels of each Subscription.
                        type: object
                    type: object
                  spec:
                    description: Spec is the spec of each Subscription. Its only usage
                      source is its namespace.
                    properties:
                      budget:
                        description: Budget is the monthly budget of each Subscription.
                          If omitted, each may have its own.
                        properties:
                          amountMicros:
                            description: 'AmountMicros is the amount in millionths
                              of the currency: 500000000 is 500.00.'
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
                      offeringRef:
                        description: |-
                          OfferingRef refers to the Offering. A change applies to new Subscriptions. With
                          prune, existing ones are replaced at the end of their fee period.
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
                        description: Parent adds the Subscriptions to a family. A
                          change applies like one of offeringRef.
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
                        description: Quantities are the amounts of the Offering's
                          declared CustomMeters.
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
                              - message: must be the name of a CustomMeter, such as
                                  api-calls
                                rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                  && self != 'subscription'
                            value:
                              description: Value is the amount, such as "20".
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
                          - value
                          type: object
                        maxItems: 100
                        type: array
                        x-kubernetes-list-type: atomic
                    required:
                    - offeringRef
                    type: object
                required:
                - spec
                type: object
            required:
            - namespaceSelector
            - template
            type: object
          status:
            description: Status reports which namespaces are billed.
            properties:
              active:
                description: Active is the number of selected namespaces with an active
                  Subscription of the set.
                format: int32
                type: integer
              conditions:
                description: |-
                  Conditions report whether the set can create Subscriptions (Ready), whether all
                  namespaces are billed as specified (Covered) and whether the last reconcile
                  succeeded (Synced).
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
              exceptions:
                description: |-
                  Exceptions lists the first 50 namespaces whose Subscription is not billed as the
                  spec says. The Covered condition has their number.
                items:
                  description: A NamespaceNote explains the state of one namespace.
                  properties:
                    message:
                      description: Message names the Subscription or set concerned.
                      type: string
                    namespace:
                      description: Namespace is the name of the namespace.
                      type: string
                    reason:
                      description: Reason identifies the cause.
                      type: string
                  required:
                  - message
                  - namespace
                  - reason
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
              selected:
                description: Selected is the number of selected namespaces that are
                  not terminating.
                format: int32
                type: integer
              skipped:
                description: |-
                  Skipped lists the first 50 selected namespaces that get no Subscription, because
                  usage would be billed twice. The Covered condition has their number.
                items:
                  description: A NamespaceNote explains the state of one namespace.
                  properties:
                    message:
                      description: Message names the Subscription or set concerned.
                      type: string
                    namespace:
                      description: Namespace is the name of the namespace.
                      type: string
                    reason:
                      description: Reason identifies the cause.
                      type: string
                  required:
                  - message
                  - namespace
                  - reason
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must have at most 63 characters, such as all-namespaces
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
