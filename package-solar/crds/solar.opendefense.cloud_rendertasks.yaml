---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: rendertasks.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: RenderTask
    listKind: RenderTaskList
    plural: rendertasks
    shortNames:
    - rt
    singular: rendertask
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.input.component
      name: Component
      type: string
    - jsonPath: .spec.input.version
      name: Version
      type: string
    - jsonPath: .spec.targetRef.name
      name: Target
      type: string
    - jsonPath: .spec.instance
      name: Instance
      type: string
    - jsonPath: .status.artifact.digest
      name: Digest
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
          A RenderTask renders one ComponentVersion for one Target into an OCI artifact. The
          controllers create and delete it.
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
            description: |-
              RenderTaskSpec says what to render and where to push it. Only managementPolicies
              can change.
            properties:
              baseURL:
                description: BaseURL is the host[:port] of the destination registry.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              componentVersionRef:
                description: ComponentVersionRef is the version to render.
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
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              failedJobTTL:
                description: FailedJobTTL is accepted for compatibility and has no
                  effect.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              input:
                description: Input holds everything that the output depends on.
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              inputHash:
                description: InputHash is the SHA-256 digest of the canonical JSON
                  of input.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              instance:
                description: |-
                  Instance is the namespace/name of the Release, or empty for a dependency without a
                  Release of its own.
                type: string
              managementPolicies:
                default:
                - '*'
                description: ManagementPolicies are Crossplane's management policies.
                items:
                  description: |-
                    A ManagementAction represents an action that the Crossplane controllers
                    can take on an external resource.
                  enum:
                  - Observe
                  - Create
                  - Update
                  - Delete
                  - LateInitialize
                  - '*'
                  type: string
                type: array
              ownerKind:
                description: OwnerKind is always Target.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              ownerName:
                description: OwnerName is the name of the Target.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              ownerNamespace:
                description: OwnerNamespace is the namespace of the Target.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              plainHTTP:
                description: PlainHTTP has no effect. The Target's render Registry
                  decides whether TLS is used.
                type: boolean
              pushSecretRef:
                description: PushSecretRef has no effect. The Target's render Registry
                  provides the credentials.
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
              renderPrefix:
                description: RenderPrefix is that of the destination Registry, or
                  empty for the default.
                type: string
              repository:
                description: Repository is the destination repository.
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              tag:
                description: 'Tag is the destination tag: the first 32 hex digits
                  of inputHash.'
                type: string
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
              targetRef:
                description: TargetRef is the Target to render for.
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
                x-kubernetes-validations:
                - message: RenderTask is immutable
                  rule: self == oldSelf
            required:
            - baseURL
            - componentVersionRef
            - input
            - inputHash
            - ownerKind
            - ownerName
            - ownerNamespace
            - repository
            - tag
            - targetRef
            type: object
            x-kubernetes-validations:
            - message: RenderTask is immutable
              rule: has(self.instance) == has(oldSelf.instance) && (!has(self.instance)
                || self.instance == oldSelf.instance)
            - message: RenderTask is immutable
              rule: has(self.pushSecretRef) == has(oldSelf.pushSecretRef) && (!has(self.pushSecretRef)
                || self.pushSecretRef == oldSelf.pushSecretRef)
            - message: RenderTask is immutable
              rule: has(self.plainHTTP) == has(oldSelf.plainHTTP) && (!has(self.plainHTTP)
                || self.plainHTTP == oldSelf.plainHTTP)
            - message: RenderTask is immutable
              rule: has(self.failedJobTTL) == has(oldSelf.failedJobTTL) && (!has(self.failedJobTTL)
                || self.failedJobTTL == oldSelf.failedJobTTL)
            - message: RenderTask is immutable
              rule: has(self.renderPrefix) == has(oldSelf.renderPrefix) && (!has(self.renderPrefix)
                || self.renderPrefix == oldSelf.renderPrefix)
          status:
            description: RenderTaskStatus describes the output.
            properties:
              artifact:
                description: Artifact is the pushed artifact.
                properties:
                  digest:
                    description: Digest is the digest of its manifest.
                    type: string
                  mediaType:
                    description: MediaType is its media type.
                    type: string
                  reference:
                    description: Reference is its OCI reference.
                    type: string
                  size:
                    description: Size is its size in bytes.
                    format: int64
                    type: integer
                type: object
              chartDigest:
                description: ChartDigest is the digest of the copy of a chart that
                  was stored as a local blob.
                type: string
              chartURL:
                description: ChartURL is the oci:// URL of the artifact.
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
              images:
                description: Images lists the container images of the rendered objects.
                properties:
                  error:
                    description: Error says why the list is incomplete or the chart
                      cannot be installed.
                    type: string
                  uses:
                    description: Uses has the first use of each image.
                    items:
                      description: An ImageUse is an image reference in a rendered
                        object.
                      properties:
                        container:
                          description: Container is the container or volume.
                          type: string
                        fixed:
                          description: Fixed is true where Flux cannot replace the
                            image.
                          type: boolean
                        hook:
                          description: Hook is true in a Helm hook.
                          type: boolean
                        image:
                          description: Image is the reference as written.
                          type: string
                        object:
                          description: Object is the kind and name of the object.
                          type: string
                        optional:
                          description: Optional is true if the chart has it only on
                            a cluster with an additional API.
                          type: boolean
                        pulls:
                          description: Pulls is the reference that the cluster pulls.
                          type: string
                      required:
                      - container
                      - image
                      - object
                      - pulls
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  warnings:
                    description: Warnings name image references outside of containers,
                      and what was not checked.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              namespaces:
                description: Namespaces describes the namespaces in the source manifests.
                properties:
                  declared:
                    description: Declared lists the Namespace objects, which are left
                      out of the artifact.
                    items:
                      description: A DeclaredNamespace is a Namespace object in a
                        component's manifests.
                      properties:
                        labels:
                          additionalProperties:
                            type: string
                          description: Labels are its labels.
                          type: object
                        name:
                          description: Name is the name of the Namespace.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  named:
                    description: Named is true if any object names a namespace.
                    type: boolean
                type: object
              registryRef:
                description: |-
                  RegistryRef is the destination Registry. It lets the controller delete the artifact
                  after the Target has changed.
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
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
