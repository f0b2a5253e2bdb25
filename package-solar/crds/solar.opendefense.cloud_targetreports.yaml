---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: targetreports.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: TargetReport
    listKind: TargetReportList
    plural: targetreports
    shortNames:
    - trep
    singular: targetreport
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.appliedIndexDigest
      name: Applied
      type: string
    - jsonPath: .spec.healthy
      name: Healthy
      type: boolean
    - jsonPath: .spec.lastReportTime
      name: Last
      type: date
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A TargetReport is written by an agent or a script to report the health of a
          cluster. It has the name and namespace of its Target.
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
            description: TargetReportSpec holds the state observed on a cluster.
            properties:
              appliedIndexDigest:
                description: AppliedIndexDigest is the digest of the index that the
                  cluster has applied.
                type: string
              healthy:
                description: Healthy is true if everything in that index is healthy.
                type: boolean
              lastReportTime:
                description: LastReportTime is when the state was observed, in RFC
                  3339 format.
                format: date-time
                pattern: ^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$
                type: string
              releases:
                description: Releases has details for each Release.
                items:
                  description: A ReleaseReport is the health of one Release on a cluster.
                  properties:
                    message:
                      description: Message explains a failure.
                      type: string
                    name:
                      description: Name identifies the Release.
                      type: string
                    ready:
                      description: Ready is true if it is healthy.
                      type: boolean
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              targetRef:
                description: TargetRef is the Target.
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
            required:
            - lastReportTime
            - targetRef
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
