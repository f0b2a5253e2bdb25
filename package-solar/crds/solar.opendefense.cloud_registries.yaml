---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: registries.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: Registry
    listKind: RegistryList
    plural: registries
    shortNames:
    - reg
    singular: registry
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.hostname
      name: Host
      type: string
    - jsonPath: .spec.scanInterval
      name: Scan
      type: string
    - jsonPath: .status.lastScanTime
      name: Last
      type: date
    - jsonPath: .status.found
      name: Found
      type: integer
    - jsonPath: .status.problemCount
      name: Problems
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
          A Registry is an OCI registry in which components are discovered, or to which
          rendered artifacts are pushed.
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
            description: RegistrySpec says how to reach and scan a registry.
            properties:
              aliases:
                description: |-
                  Aliases are other hosts whose repositories this registry serves under the same
                  path.
                items:
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              caBundle:
                description: CABundle has PEM certificates to trust in addition to
                  those of the system.
                type: string
              components:
                description: Components are scanned even if the registry does not
                  list its repositories.
                items:
                  type: string
                maxItems: 1024
                type: array
                x-kubernetes-list-type: atomic
              flavor:
                description: 'Flavor is the format of webhook requests: generic, zot,
                  distribution or harbor.'
                enum:
                - generic
                - zot
                - distribution
                - harbor
                type: string
              hostname:
                description: Hostname is host[:port].
                maxLength: 261
                type: string
                x-kubernetes-validations:
                - message: must be host[:port], without a scheme, path or credentials
                  rule: self.matches('^[^/@?#[:space:]]+$')
              plainHTTP:
                description: PlainHTTP disables TLS.
                type: boolean
              renderPrefix:
                description: |-
                  RenderPrefix is the path below which the rendered artifacts and indexes of Targets
                  are pushed. The default is solar. After a change, their clusters must be
                  bootstrapped again.
                maxLength: 128
                type: string
                x-kubernetes-validations:
                - message: must be a lower-case repository path without a leading
                    or trailing slash, such as platform/solar
                  rule: self.matches('^[a-z0-9]+(([._/]|__|-+)[a-z0-9]+)*$')
              scanInterval:
                description: |-
                  ScanInterval is the time between scans. Without it, only the scan-now annotation
                  starts one.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: must be a positive duration, such as 10m
                  rule: duration(self) > duration('0s')
              solarSecretRef:
                description: |-
                  SolarSecretRef is a Secret with the key .dockerconfigjson, or with username and
                  password. Its optional key webhookToken authenticates webhook requests.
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
              subPath:
                description: SubPath restricts discovery to one prefix of "component-descriptors/".
                type: string
              suspend:
                description: Suspend stops discovery.
                type: boolean
              targetCertSecretName:
                description: |-
                  TargetCertSecretName is the Secret with the registry's CA certificate on target
                  clusters.
                type: string
              targetProvider:
                description: |-
                  TargetProvider is the cloud whose identity Flux uses on target clusters, in place of
                  a pull Secret: aws, azure or gcp. The default, generic, uses none.
                enum:
                - generic
                - aws
                - azure
                - gcp
                type: string
              targetPullSecretName:
                description: TargetPullSecretName is the pull Secret on target clusters.
                type: string
              webhookPath:
                description: WebhookPath enables the registry's notifications at /webhook/<webhookPath>.
                type: string
            required:
            - hostname
            type: object
            x-kubernetes-validations:
            - message: webhookPath requires flavor
              rule: '!has(self.webhookPath) || has(self.flavor)'
            - message: remove targetPullSecretName, or Flux ignores targetProvider
              rule: '!has(self.targetProvider) || self.targetProvider == ''generic''
                || !has(self.targetPullSecretName) || size(self.targetPullSecretName)
                == 0'
          status:
            description: RegistryStatus reports the outcome of discovery.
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
              found:
                description: Found is the number of component versions in the last
                  complete scan.
                format: int32
                type: integer
              lastCompleteScanTime:
                description: LastCompleteScanTime is when the last scan without a
                  failed request ended.
                format: date-time
                type: string
              lastHandledScanNow:
                description: |-
                  LastHandledScanNow is the value of the scan-now annotation at the start of the
                  last complete scan.
                type: string
              lastScanTime:
                description: LastScanTime is when the last scan ended.
                format: date-time
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation that the status
                  describes.
                format: int64
                type: integer
              problemCount:
                description: ProblemCount is the number of problems, including those
                  not listed.
                format: int32
                type: integer
              problems:
                description: Problems lists up to 50 errors and warnings.
                items:
                  description: A RegistryProblem is an error or warning of discovery.
                  properties:
                    component:
                      description: Component is empty if the problem concerns the
                        whole registry.
                      type: string
                    message:
                      description: Message explains the cause.
                      type: string
                    reason:
                      description: Reason identifies the cause.
                      type: string
                    since:
                      description: Since is when the problem was first seen.
                      format: date-time
                      type: string
                    version:
                      description: Version is empty if the problem concerns all versions.
                      type: string
                  required:
                  - since
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
              scanGeneration:
                description: ScanGeneration is the number of complete scans.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
