---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: targets.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: Target
    listKind: TargetList
    plural: targets
    shortNames:
    - tgt
    singular: target
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.renderRegistryRef.name
      name: Registry
      type: string
    - jsonPath: .status.releaseCount
      name: Releases
      type: integer
    - jsonPath: .status.nodeCount
      name: Nodes
      type: integer
    - jsonPath: .status.bootstrapVersion
      name: Index
      type: integer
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
          A Target is a cluster to deploy to. Its desired state is published as an index: an
          OCI artifact that Flux applies.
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
            description: TargetSpec says where the desired state of a cluster is published.
            properties:
              fluxNamespace:
                default: flux-system
                description: FluxNamespace is the namespace of the Flux objects on
                  the cluster.
                maxLength: 63
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
                x-kubernetes-validations:
                - message: fluxNamespace is immutable, because moving the Flux objects
                    would uninstall all components
                  rule: self == oldSelf
              managementPolicies:
                default:
                - '*'
                description: |-
                  ManagementPolicies are Crossplane's management policies. ["Observe"] plans without
                  publishing.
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
              renderRegistryRef:
                description: |-
                  RenderRegistryRef is the Registry that receives the rendered artifacts and the
                  index.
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
              userdata:
                description: Userdata is arbitrary data that becomes part of the rendering
                  input.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            required:
            - renderRegistryRef
            type: object
          status:
            description: TargetStatus reports what is planned and what is published.
            properties:
              bootstrapVersion:
                description: BootstrapVersion is the number of indexes published.
                format: int64
                type: integer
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
              formerIndexes:
                description: |-
                  FormerIndexes are the indexes that remain where the Target published before its
                  Registry's host or renderPrefix changed. They are no longer updated.
                items:
                  description: A FormerIndex is the last index that a Target published
                    at another location.
                  properties:
                    digest:
                      description: Digest is the digest of its manifest.
                      type: string
                    reference:
                      description: Reference is its OCI reference.
                      type: string
                  required:
                  - digest
                  - reference
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              index:
                description: Index is the last published index.
                properties:
                  digest:
                    description: Digest is the digest of its manifest.
                    type: string
                  nodes:
                    description: Nodes are its installations. Their versions cannot
                      be deleted.
                    items:
                      description: A PublishedNode is an installation in a published
                        index.
                      properties:
                        artifactDigest:
                          description: ArtifactDigest is the digest of the rendered
                            artifact, if there is one.
                          type: string
                        artifactRepository:
                          description: ArtifactRepository is the host and path of
                            the rendered artifact.
                          type: string
                        clusterWide:
                          description: ClusterWide is true if a dependency declares
                            the component cluster-wide.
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
                        dependantRemovedAt:
                          description: |-
                            DependantRemovedAt is when its last dependant left the index, if its own Release
                            still needs it. The prune delay starts then.
                          format: date-time
                          type: string
                        dependsOn:
                          description: DependsOn has the IDs of its direct dependencies.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        id:
                          description: ID is cluster/COMPONENT or NAMESPACE/COMPONENT.
                          type: string
                        instance:
                          description: |-
                            Instance is the namespace/name of the Release that configures it, or empty for a
                            dependency without a Release of its own.
                          type: string
                        manifestDigest:
                          description: ManifestDigest pins its content.
                          type: string
                        name:
                          description: Name is the name of its Flux Kustomization.
                          type: string
                        namespace:
                          description: Namespace is where it is installed.
                          type: string
                        namespaces:
                          description: Namespaces describes the namespaces in the
                            rendered manifests.
                          properties:
                            declared:
                              description: Declared lists the Namespace objects, which
                                are left out of the artifact.
                              items:
                                description: A DeclaredNamespace is a Namespace object
                                  in a component's manifests.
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
                        order:
                          description: Order is the length of its longest dependency
                            chain.
                          format: int32
                          type: integer
                        releaseName:
                          description: ReleaseName is the name of the Helm release,
                            except with the renderer v1.
                          type: string
                        releases:
                          description: Releases has the namespace/name of each Release
                            that needs it.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        renderer:
                          description: Renderer is the version of the artifact's format.
                            It is empty for v1.
                          type: string
                        unusedSince:
                          description: UnusedSince is set while it is no longer needed
                            and awaits removal.
                          format: date-time
                          type: string
                        version:
                          description: Version is the planned version.
                          type: string
                      required:
                      - component
                      - componentVersionRef
                      - id
                      - version
                      type: object
                    maxItems: 2048
                    type: array
                    x-kubernetes-list-type: atomic
                  planDigest:
                    description: PlanDigest is the digest of the plan that it contains.
                    type: string
                  pushedAt:
                    description: PushedAt is when it was published.
                    format: date-time
                    type: string
                  reference:
                    description: Reference is its OCI reference.
                    type: string
                  releases:
                    description: Releases are the Releases that it contains.
                    items:
                      description: A PublishedRelease is a Release in a published
                        index.
                      properties:
                        componentVersionRef:
                          description: ComponentVersionRef is its published version.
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
                        lockDigest:
                          description: LockDigest is the digest of that version's
                            lock.
                          type: string
                        ref:
                          description: Ref is the Release.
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
                        since:
                          description: Since is when this version and lock were first
                            published.
                          format: date-time
                          type: string
                      required:
                      - componentVersionRef
                      - ref
                      - since
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  restoredAt:
                    description: |-
                      RestoredAt is when a re-created Target read this status back from the registry.
                      Releases that are not restored within the prune delay are then removed.
                    format: date-time
                    type: string
                type: object
              nodeCount:
                description: NodeCount is the number of nodes in the plan.
                format: int32
                type: integer
              observedGeneration:
                description: ObservedGeneration is the generation that the status
                  describes.
                format: int64
                type: integer
              plan:
                description: Plan lists the component versions that the cluster should
                  run.
                properties:
                  digest:
                    description: Digest is the SHA-256 digest of the nodes.
                    type: string
                  nodes:
                    description: Nodes are the installations.
                    items:
                      description: A PlanNode is one installation of a component.
                      properties:
                        clusterWide:
                          description: ClusterWide is true if a dependency declares
                            the component cluster-wide.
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
                        dependantRemovedAt:
                          description: |-
                            DependantRemovedAt is when its last dependant left the index, if its own Release
                            still needs it. The prune delay starts then.
                          format: date-time
                          type: string
                        dependsOn:
                          description: DependsOn has the IDs of its direct dependencies.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        id:
                          description: ID is cluster/COMPONENT or NAMESPACE/COMPONENT.
                          type: string
                        instance:
                          description: |-
                            Instance is the namespace/name of the Release that configures it, or empty for a
                            dependency without a Release of its own.
                          type: string
                        manifestDigest:
                          description: ManifestDigest pins its content.
                          type: string
                        name:
                          description: Name is the name of its Flux Kustomization.
                          type: string
                        namespace:
                          description: Namespace is where it is installed.
                          type: string
                        order:
                          description: Order is the length of its longest dependency
                            chain.
                          format: int32
                          type: integer
                        releases:
                          description: Releases has the namespace/name of each Release
                            that needs it.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        unusedSince:
                          description: UnusedSince is set while it is no longer needed
                            and awaits removal.
                          format: date-time
                          type: string
                        version:
                          description: Version is the planned version.
                          type: string
                      required:
                      - component
                      - componentVersionRef
                      - id
                      - version
                      type: object
                    maxItems: 2048
                    type: array
                    x-kubernetes-list-map-keys:
                    - id
                    x-kubernetes-list-type: map
                required:
                - digest
                type: object
              releaseCount:
                description: ReleaseCount is the number of bound Releases.
                format: int32
                type: integer
              releases:
                description: Releases has the outcome of planning for each bound Release.
                items:
                  description: A TargetRelease is the outcome of planning for one
                    Release.
                  properties:
                    componentVersionRef:
                      description: ComponentVersionRef is the version that the Release
                        requested.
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
                    lockDigest:
                      description: LockDigest is the digest of that version's lock.
                      type: string
                    message:
                      description: Message explains the cause.
                      type: string
                    observedGeneration:
                      description: ObservedGeneration is the generation of the Release
                        that was planned.
                      format: int64
                      type: integer
                    reason:
                      description: Reason identifies the cause.
                      type: string
                    ref:
                      description: Ref is the Release.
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
                    rootVersion:
                      description: RootVersion is the tag of that version.
                      type: string
                    state:
                      description: State is Accepted, Rejected, KeptPrevious or Filtered.
                      enum:
                      - Accepted
                      - Rejected
                      - KeptPrevious
                      - Filtered
                      type: string
                  required:
                  - ref
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              waitingSince:
                description: |-
                  WaitingSince is when the plan started to wait for rendering. After the publish
                  grace period, the Releases that are rendered are published without the others.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
