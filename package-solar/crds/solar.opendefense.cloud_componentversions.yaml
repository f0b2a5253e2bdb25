---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: componentversions.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: ComponentVersion
    listKind: ComponentVersionList
    plural: componentversions
    shortNames:
    - cv
    singular: componentversion
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.componentRef.name
      name: Component
      type: string
    - jsonPath: .spec.tag
      name: Version
      type: string
    - jsonPath: .spec.layer
      name: Layer
      type: string
    - jsonPath: .status.dependencyCount
      name: Deps
      type: integer
    - jsonPath: .status.conditions[?(@.type=='ClosureResolved')].status
      name: Resolved
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].reason
      name: Reason
      type: string
    - jsonPath: .status.consumerCount
      name: Consumers
      type: integer
    - jsonPath: .spec.lock.revision
      name: Lock
      priority: 1
      type: integer
    - jsonPath: .status.conditions[?(@.type=='ClosureResolved')].status
      name: Closure
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A ComponentVersion is one version of a Component, with its artifacts and
          dependencies.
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
            description: ComponentVersionSpec holds the content of a component version
              and its lock.
            properties:
              componentRef:
                description: ComponentRef is the Component, which need not exist.
                  It is immutable.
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
                x-kubernetes-validations:
                - message: componentRef is immutable
                  rule: self == oldSelf
              dependencies:
                description: Dependencies are the direct dependencies.
                items:
                  description: A ComponentDependency is a requirement on another component.
                  properties:
                    clusterWide:
                      description: |-
                        ClusterWide installs the dependency once per cluster instead of once per
                        namespace.
                      type: boolean
                    componentName:
                      description: |-
                        ComponentName is its name in the Open Component Model. It takes precedence over
                        componentRef.
                      maxLength: 255
                      type: string
                    componentRef:
                      description: ComponentRef is the required Component, which need
                        not exist yet.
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
                    componentVersionRef:
                      description: |-
                        ComponentVersionRef is the chosen version. The controller sets it, and removes it
                        while the dependency is unresolved.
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
                    name:
                      description: Name is unique in the list. One component may appear
                        under several names.
                      minLength: 1
                      type: string
                    referencedVersion:
                      description: |-
                        ReferencedVersion is the exact version in the descriptor, which transfer tools
                        copy.
                      type: string
                    version:
                      description: Version is an exact version or a range, such as
                        ^1.15.0.
                      maxLength: 256
                      minLength: 1
                      type: string
                  required:
                  - componentRef
                  - name
                  - version
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              entrypoint:
                description: |-
                  Entrypoint is the resource to deploy. Without one, only the dependencies are
                  deployed.
                properties:
                  resourceName:
                    description: ResourceName is a key of resources. An empty name
                      means no entrypoint.
                    maxLength: 512
                    type: string
                  type:
                    description: Type is helm or manifests. The value kro is accepted
                      but cannot be rendered.
                    enum:
                    - helm
                    - kro
                    - manifests
                    type: string
                required:
                - resourceName
                - type
                type: object
              layer:
                default: application
                description: |-
                  Layer is application or infrastructure. Releasing infrastructure needs an extra
                  permission.
                enum:
                - application
                - infrastructure
                type: string
              lock:
                description: |-
                  Lock lists the versions chosen for all direct and indirect dependencies. The
                  controller writes it. It is in the spec so that it survives a restore from backup.
                properties:
                  digest:
                    description: Digest is the SHA-256 digest of the entries.
                    type: string
                  entries:
                    description: Entries has one version per component, sorted by
                      component.
                    items:
                      description: A LockEntry is the version chosen for one component.
                      properties:
                        clusterWide:
                          description: ClusterWide is true if any dependency on it
                            is cluster-wide.
                          type: boolean
                        component:
                          description: Component is the name of the component.
                          type: string
                        componentVersionRef:
                          description: ComponentVersionRef is the object of that version.
                          properties:
                            name:
                              description: Name is the name of the object.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: Namespace defaults to the namespace of
                                the referring object.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                          x-kubernetes-map-type: atomic
                        layer:
                          description: Layer is its layer.
                          enum:
                          - application
                          - infrastructure
                          type: string
                        manifestDigest:
                          description: ManifestDigest pins its content.
                          type: string
                        requires:
                          description: Requires lists the components that it depends
                            on directly.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        version:
                          description: Version is the chosen version.
                          type: string
                      required:
                      - component
                      - componentVersionRef
                      - version
                      type: object
                    maxItems: 2048
                    type: array
                    x-kubernetes-list-map-keys:
                    - component
                    x-kubernetes-list-type: map
                  floors:
                    additionalProperties:
                      type: string
                    description: |-
                      Floors holds the minimum versions of components that have left the lock but may
                      return.
                    type: object
                  revision:
                    description: Revision increases by one with each change.
                    format: int64
                    type: integer
                required:
                - digest
                - revision
                type: object
                x-kubernetes-map-type: atomic
              manifestDigest:
                description: |-
                  ManifestDigest is the digest of the version's OCI manifest, which identifies its
                  content.
                maxLength: 256
                type: string
              registryRef:
                description: RegistryRef is the Registry in which the version was
                  discovered.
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
              resources:
                additionalProperties:
                  description: A ResourceAccess locates an artifact.
                  properties:
                    access:
                      default: oci
                      description: |-
                        Access is oci for an artifact with its own manifest, localBlob for content in the
                        component's repository, or external for anything that a registry cannot serve.
                      enum:
                      - oci
                      - localBlob
                      - external
                      type: string
                    digest:
                      description: Digest is the OCI digest. It takes precedence over
                        the tag.
                      type: string
                    helm:
                      description: Helm describes a chart.
                      properties:
                        appVersion:
                          description: AppVersion is the version of the packaged application.
                          type: string
                        description:
                          description: Description is the description of the chart.
                          type: string
                        name:
                          description: Name is the name of the chart.
                          type: string
                        valuesTemplate:
                          description: ValuesTemplate is the output of the component's
                            values template, as YAML.
                          type: string
                        version:
                          description: Version is the version of the chart.
                          type: string
                      type: object
                    insecure:
                      description: Insecure selects plain HTTP.
                      type: boolean
                    mediaType:
                      description: MediaType is the media type of a blob.
                      type: string
                    repository:
                      description: Repository is host/path, without a scheme. It is
                        empty for external access.
                      type: string
                    tag:
                      description: Tag is a tag, or a digest preceded by "@".
                      type: string
                    type:
                      description: Type is the resource type, such as helmChart or
                        ociImage.
                      type: string
                  required:
                  - repository
                  type: object
                default: {}
                description: Resources are the artifacts, by resource name.
                maxProperties: 500
                type: object
              tag:
                description: Tag is the version, such as 1.2.3+b. It is immutable.
                maxLength: 128
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: tag is immutable
                  rule: self == oldSelf
              updatePolicy:
                default: Advance
                description: |-
                  UpdatePolicy is Advance to lock newer versions as they arrive, or Hold to keep the
                  locked versions while they are available and fit.
                enum:
                - Advance
                - Hold
                type: string
            required:
            - componentRef
            - tag
            type: object
            x-kubernetes-validations:
            - message: entrypoint.resourceName must name a resource
              rule: '!has(self.entrypoint) || size(self.entrypoint.resourceName) ==
                0 || (has(self.resources) && self.entrypoint.resourceName in self.resources)'
          status:
            description: ComponentVersionStatus reports dependency resolution and
              usage.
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
              consumerCount:
                description: |-
                  ConsumerCount is the number of Releases, Targets and ComponentVersions that use
                  this version. Deletion waits until it is 0.
                format: int32
                type: integer
              consumers:
                description: Consumers lists up to 20 of them. By default it omits
                  those in other namespaces.
                items:
                  description: A Consumer is an object that uses a ComponentVersion.
                  properties:
                    kind:
                      description: Kind is Release, Target or ComponentVersion.
                      type: string
                    name:
                      description: Name is the name of the consumer.
                      type: string
                    namespace:
                      description: Namespace is the namespace of the consumer.
                      type: string
                  required:
                  - kind
                  type: object
                maxItems: 20
                type: array
                x-kubernetes-list-type: atomic
              dependencies:
                description: Dependencies has the outcome for each direct dependency.
                items:
                  description: A DependencyStatus is the outcome for one direct dependency.
                  properties:
                    heldBack:
                      description: HeldBack is set if a higher version matches but
                        was not chosen.
                      properties:
                        because:
                          description: Because names the first requirement that excludes
                            it.
                          type: string
                        version:
                          description: Version is the higher version.
                          type: string
                      required:
                      - because
                      - version
                      type: object
                    lockedVersion:
                      description: |-
                        LockedVersion is the chosen version. It keeps its value while unresolved, to
                        prevent a downgrade.
                      type: string
                    name:
                      description: Name is the name of the dependency.
                      type: string
                    state:
                      description: State is Locked or Unresolved.
                      enum:
                      - Locked
                      - Unresolved
                      type: string
                  required:
                  - name
                  - state
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              dependencyCount:
                description: DependencyCount is the number of direct dependencies.
                format: int32
                type: integer
              lockDigest:
                description: |-
                  LockDigest equals spec.lock.digest once every locked version is confirmed to
                  exist. It is empty while the dependencies are unresolved.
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
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.layer
    - jsonPath: .spec.componentRef.name
    - jsonPath: .status.ready
    served: true
    storage: true
    subresources:
      status: {}
