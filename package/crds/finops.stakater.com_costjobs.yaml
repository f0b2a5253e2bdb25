---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: costjobs.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: CostJob
    listKind: CostJobList
    plural: costjobs
    singular: costjob
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.interval
      name: Interval
      type: string
    - jsonPath: .status.lastExecutionStatus
      name: Last Status
      type: string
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
        description: |-
          A CostJob schedules a collector. The controller creates a CronJob in the same
          namespace, named after the CostJob with the suffix -cronjob.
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
            default: {}
            description: |-
              Spec defines the collector and its schedule. If omitted, resource costs are
              collected daily.
            properties:
              collectIdle:
                description: |-
                  CollectIdle also records the cost of unallocated node capacity, with a second
                  request to OpenCost for each final hour. Offerings with shareIdle need it.
                  Ignored by SubscriptionChargeCollection.
                type: boolean
              databaseInitTimeout:
                default: 2m
                description: |-
                  DatabaseInitTimeout is the timeout for connecting to PostgreSQL, including
                  migrations.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              databaseInsertTimeout:
                default: 3m
                description: |-
                  DatabaseInsertTimeout is the timeout for finalizing the provisional allocation
                  rows of earlier runs.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              databaseViewsRefreshTimeout:
                description: |-
                  DatabaseViewsRefreshTimeout is deprecated and has no effect. It is accepted for
                  compatibility with older manifests.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              httpClientTimeout:
                default: 90s
                description: HTTPClientTimeout is the timeout for each request to
                  OpenCost.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              interval:
                default: 24h
                description: |-
                  Interval is the time between runs: 1m, 5m, 1h, 6h, 12h or 24h, or an equivalent
                  duration such as 60m. Any other value runs daily. Schedules use UTC. Collectors
                  process whole hours, so 1m and 5m only refresh the current hour more often.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              kubernetesOperationTimeout:
                default: 1m
                description: |-
                  KubernetesOperationTimeout is the timeout for reading the CostJob from the API
                  server.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              openCostFetchTimeout:
                default: 2m
                description: OpenCostFetchTimeout is the timeout for fetching and
                  storing one hour.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              resources:
                description: |-
                  Resources are the compute resources of the collector container. They replace the
                  whole default (requests of 50m CPU and 64Mi, limits of 500m and 256Mi), so
                  setting only requests removes the limits.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
              sharding:
                description: |-
                  Sharding splits each hourly query by namespace. Use it only when a response is
                  too large, because OpenCost computes the whole cluster for each query. It does
                  not affect the stored data. Ignored by SubscriptionChargeCollection.
                properties:
                  concurrency:
                    default: 4
                    description: Concurrency is the maximum number of concurrent queries.
                    format: int32
                    maximum: 32
                    minimum: 1
                    type: integer
                  namespacesPerShard:
                    default: 25
                    description: NamespacesPerShard is the number of namespaces per
                      query.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
              statusUpdateTimeout:
                default: 1m
                description: StatusUpdateTimeout is the timeout for writing the execution
                  record.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              type:
                default: ResourceCostCollection
                description: |-
                  Type selects the collector. ResourceCostCollection collects workload usage from
                  OpenCost, and CustomMeterCollection from Prometheus. SubscriptionChargeCollection
                  computes charges and releases deleted Subscriptions whose charges are final.
                enum:
                - ResourceCostCollection
                - SubscriptionChargeCollection
                - CustomMeterCollection
                type: string
            type: object
          status:
            description: Status reports the conditions and recent runs.
            properties:
              conditions:
                description: |-
                  Conditions report whether the CronJob and its Secret match the spec (Ready) and
                  whether the last reconcile succeeded (Synced). For the outcome of a run, see
                  lastExecutionStatus.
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
              executionHistory:
                description: ExecutionHistory lists up to ten recent runs, newest
                  first.
                items:
                  description: An ExecutionRecord describes one collector run.
                  properties:
                    duration:
                      description: |-
                        Duration is the run time as a Go duration in whole milliseconds, for example
                        41.27s.
                      type: string
                    error:
                      description: Error is the error message of a failed run.
                      type: string
                    executionTime:
                      description: ExecutionTime is when the run started.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a time from 1970 to 9998
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z')
                    status:
                      description: Status is the outcome of the run.
                      enum:
                      - Success
                      - Failed
                      - Error
                      type: string
                  required:
                  - executionTime
                  - status
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              lastExecutionStatus:
                description: LastExecutionStatus is the outcome of the last run.
                enum:
                - Success
                - Failed
                - Error
                - Pending
                type: string
              lastExecutionTime:
                description: LastExecutionTime is when the last run started.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              lastSuccessfulExecutionTime:
                description: LastSuccessfulExecutionTime is when the last successful
                  run started.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
