---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: profiles.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: Profile
    listKind: ProfileList
    plural: profiles
    shortNames:
    - prf
    singular: profile
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.releaseRef.name
      name: Release
      type: string
    - jsonPath: .status.matchedTargets
      name: Targets
      type: integer
    - jsonPath: .status.conditions[?(@.type=='RolloutComplete')].reason
      name: Rollout
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: Ready
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A Profile deploys a Release to the Targets that match a selector, and updates them
          in waves.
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
            description: ProfileSpec selects Targets and the order in which they are
              updated.
            properties:
              healthGate:
                description: HealthGate decides when a wave is done.
                properties:
                  mode:
                    default: None
                    description: Mode is None, Manual, Timer or Reported.
                    enum:
                    - None
                    - Manual
                    - Timer
                    - Reported
                    type: string
                  soak:
                    description: |-
                      Soak is the time to wait after publishing (Timer), or the required time of
                      uninterrupted health (Reported).
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration that is not negative, such as 10m
                      rule: duration(self) >= duration('0s')
                type: object
              layer:
                default: application
                description: Layer is application or infrastructure. It is immutable.
                enum:
                - application
                - infrastructure
                type: string
                x-kubernetes-validations:
                - message: layer is immutable
                  rule: self == oldSelf
              paused:
                description: Paused stops the rollout.
                type: boolean
              releaseRef:
                description: ReleaseRef is the Release to deploy.
                properties:
                  name:
                    description: Name is the name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
                x-kubernetes-map-type: atomic
              targetSelector:
                description: |-
                  TargetSelector selects Targets in this namespace and in those that grant access.
                  An empty selector matches all.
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
              userdata:
                description: Userdata is accepted for compatibility and has no effect.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              waves:
                description: |-
                  Waves are updated in order. A Target belongs to the first wave that matches; the
                  others form a last wave.
                items:
                  description: A Wave is a group of Targets that are updated together.
                  properties:
                    name:
                      description: Name is unique in the list and a valid label value.
                      maxLength: 63
                      pattern: ^[A-Za-z0-9]([-_.A-Za-z0-9]*[A-Za-z0-9])?$
                      type: string
                    targetSelector:
                      description: TargetSelector selects among the Targets of the
                        Profile.
                      properties:
                        matchExpressions:
                          description: matchExpressions is a list of label selector
                            requirements. The requirements are ANDed.
                          items:
                            description: |-
                              A label selector requirement is a selector that contains values, a key, and an operator that
                              relates the key and values.
                            properties:
                              key:
                                description: key is the label key that the selector
                                  applies to.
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
                  required:
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            required:
            - releaseRef
            type: object
          status:
            description: ProfileStatus reports the progress of a rollout.
            properties:
              conditions:
                description: Conditions describe the current state.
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
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              lockDigest:
                description: LockDigest is the digest of the lock that is being rolled
                  out.
                type: string
              matchedTargets:
                description: MatchedTargets is the number of selected Targets.
                format: int32
                type: integer
              observedGeneration:
                description: ObservedGeneration is the generation that the status
                  describes.
                format: int64
                type: integer
              promotion:
                description: Promotion is the value of the promote-wave annotation
                  that starts the next wave.
                type: string
              rollout:
                description: Rollout identifies the version and lock that waves describes.
                type: string
              waves:
                description: Waves has the progress of each wave.
                items:
                  description: A WaveStatus is the progress of one wave.
                  properties:
                    healthDigest:
                      description: HealthDigest identifies the published state that
                        healthySince refers to.
                      type: string
                    healthy:
                      description: Healthy is the number that report it as healthy.
                      format: int32
                      type: integer
                    healthySince:
                      description: HealthySince is when all its Targets became healthy.
                      format: date-time
                      type: string
                    name:
                      description: Name is the name of the wave.
                      type: string
                    state:
                      description: State is Pending, Rolling, Soaking or Done.
                      enum:
                      - Pending
                      - Rolling
                      - Soaking
                      - Done
                      type: string
                    targets:
                      description: Targets is the number of its Targets.
                      format: int32
                      type: integer
                    updated:
                      description: Updated is the number that have published the update.
                      format: int32
                      type: integer
                  required:
                  - name
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
