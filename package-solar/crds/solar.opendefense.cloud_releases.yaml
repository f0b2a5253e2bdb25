---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: releases.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: Release
    listKind: ReleaseList
    plural: releases
    shortNames:
    - rel
    singular: release
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.component
      name: Component
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.conditions[?(@.type=='DependenciesReady')].status
      name: Deps
      type: string
    - jsonPath: .status.conditions[?(@.type=='Rendered')].status
      name: Rendered
      type: string
    - jsonPath: .status.ready
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A Release requests the deployment of a ComponentVersion with its dependencies.
          ReleaseBindings and Profiles select the Targets.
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
            description: ReleaseSpec selects a ComponentVersion and configures it.
            properties:
              antiAffinity:
                description: AntiAffinity selects Releases that must not share a Target
                  with this one.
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
              componentVersionRef:
                description: ComponentVersionRef is the version to deploy. Change
                  it to upgrade or roll back.
                properties:
                  name:
                    description: Name is the name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace defaults to the namespace of the referring
                      object.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
                x-kubernetes-map-type: atomic
              dryRun:
                description: DryRun evaluates the Release without rendering or publishing
                  it.
                type: boolean
              failedJobTTL:
                description: FailedJobTTL is accepted for compatibility and has no
                  effect.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              imageExceptions:
                description: |-
                  ImageExceptions lists images of the version and its dependencies that may be
                  undeclared or missing: a reference, a repository, or a prefix that ends in "*".
                items:
                  maxLength: 512
                  pattern: ^([^*\s]+\*?|\*)$
                  type: string
                maxItems: 256
                type: array
                x-kubernetes-list-type: set
              priority:
                description: Priority decides between conflicting Releases. The higher
                  value wins.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              releaseName:
                description: |-
                  ReleaseName is the name of the Helm release. It defaults to the last part of the
                  component's name and a hash. A release that is deployed keeps its name.
                maxLength: 53
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              targetNamespace:
                description: |-
                  TargetNamespace is the namespace on the target cluster. It defaults to the
                  namespace of the Release.
                maxLength: 63
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              uniqueName:
                description: |-
                  UniqueName limits a Target to one Release with this value. It defaults to the name
                  of the Component and is immutable once set.
                maxLength: 253
                type: string
              values:
                description: Values are Helm values. They do not apply to dependencies.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            required:
            - componentVersionRef
            type: object
            x-kubernetes-validations:
            - message: uniqueName is immutable once set
              rule: '!has(oldSelf.uniqueName) || size(oldSelf.uniqueName) == 0 ||
                (has(self.uniqueName) && self.uniqueName == oldSelf.uniqueName)'
          status:
            description: ReleaseStatus reports the progress of a deployment.
            properties:
              closure:
                description: Closure counts the version and its dependencies over
                  all Targets.
                properties:
                  blocking:
                    description: Blocking is the number that block the Release.
                    format: int32
                    type: integer
                  rendered:
                    description: Rendered is the number that are rendered.
                    format: int32
                    type: integer
                  total:
                    description: Total is the number of installations.
                    format: int32
                    type: integer
                type: object
              component:
                description: Component is the name of the component.
                type: string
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
              effectiveUniqueName:
                description: EffectiveUniqueName is uniqueName or its default.
                type: string
              lockDigest:
                description: LockDigest is the digest of the version's lock.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation that the status
                  describes.
                format: int64
                type: integer
              ready:
                description: Ready repeats the status of the Ready condition, for
                  field selectors.
                type: string
              readyTargets:
                description: ReadyTargets is the number of Targets on which the Release
                  is ready.
                format: int32
                type: integer
              renderTaskRef:
                description: RenderTaskRef is the RenderTask of the version, if exactly
                  one Target is bound.
                properties:
                  apiVersion:
                    description: API version of the referent.
                    type: string
                  fieldPath:
                    description: |-
                      If referring to a piece of an object instead of an entire object, this string
                      should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2].
                      For example, if the object reference is to a container within a pod, this would take on a value like:
                      "spec.containers{name}" (where "name" refers to the name of the container that triggered
                      the event) or if no container name is specified "spec.containers[2]" (container with
                      index 2 in this pod). This syntax is chosen only to have some well-defined way of
                      referencing a part of an object.
                    type: string
                  kind:
                    description: |-
                      Kind of the referent.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
                    type: string
                  name:
                    description: |-
                      Name of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  namespace:
                    description: |-
                      Namespace of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
                    type: string
                  resourceVersion:
                    description: |-
                      Specific resourceVersion to which this reference is made, if any.
                      More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#concurrency-control-and-consistency
                    type: string
                  uid:
                    description: |-
                      UID of the referent.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              targetCount:
                description: TargetCount is the number of bound Targets.
                format: int32
                type: integer
              targets:
                description: Targets has details for up to 512 Targets, unready ones
                  first.
                items:
                  description: A ReleaseTargetStatus is the progress of a Release
                    on one Target.
                  properties:
                    artifactDigest:
                      description: ArtifactDigest is the digest of its rendered artifact.
                      type: string
                    blocking:
                      description: Blocking lists up to 20 components that block the
                        Release.
                      items:
                        description: A BlockingDependency is a component that prevents
                          rendering.
                        properties:
                          component:
                            description: Component is the name of the component.
                            type: string
                          message:
                            description: Message explains the cause.
                            type: string
                          reason:
                            description: Reason identifies the cause.
                            type: string
                          requiredBy:
                            description: RequiredBy is the component that depends
                              on it.
                            type: string
                          version:
                            description: Version is its version, if one is chosen.
                            type: string
                        type: object
                      maxItems: 20
                      type: array
                      x-kubernetes-list-type: atomic
                    indexDigest:
                      description: IndexDigest is the digest of the published index
                        that contains it.
                      type: string
                    lockDigest:
                      description: LockDigest is the digest of the lock that the phase
                        refers to.
                      type: string
                    message:
                      description: Message explains the cause.
                      type: string
                    phase:
                      description: Phase is the stage that the Release has reached.
                      enum:
                      - Blocked
                      - Gated
                      - Rendering
                      - Rendered
                      - Published
                      - Applied
                      - Healthy
                      - Rejected
                      - Filtered
                      type: string
                    reason:
                      description: Reason identifies the cause.
                      type: string
                    renderTaskRef:
                      description: RenderTaskRef is the RenderTask of the version.
                      properties:
                        name:
                          description: Name is the name of the object.
                          maxLength: 253
                          minLength: 1
                          type: string
                        namespace:
                          description: Namespace defaults to the namespace of the
                            referring object.
                          maxLength: 63
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-map-type: atomic
                    target:
                      description: Target is the namespace/name of the Target.
                      type: string
                    warnings:
                      description: |-
                        Warnings lists up to 20 problems that do not block the Release, such as an image in
                        an environment variable.
                      items:
                        type: string
                      maxItems: 20
                      type: array
                      x-kubernetes-list-type: atomic
                    wave:
                      description: Wave is the rollout wave of the Target.
                      type: string
                  required:
                  - phase
                  - target
                  type: object
                maxItems: 512
                type: array
                x-kubernetes-list-map-keys:
                - target
                x-kubernetes-list-type: map
              version:
                description: Version is the requested version.
                type: string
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
