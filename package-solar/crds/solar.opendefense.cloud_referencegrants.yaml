---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: referencegrants.solar.opendefense.cloud
spec:
  group: solar.opendefense.cloud
  names:
    categories:
    - solar
    kind: ReferenceGrant
    listKind: ReferenceGrantList
    plural: referencegrants
    shortNames:
    - rg
    singular: referencegrant
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.from[*].namespace
      name: From
      type: string
    - jsonPath: .spec.to[*].kind
      name: To
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A ReferenceGrant permits references from other namespaces to
          objects in its own.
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
            description: ReferenceGrantSpec lets each entry of from refer to each
              entry of to.
            properties:
              from:
                description: From selects the referring objects.
                items:
                  description: ReferenceGrantFrom selects the objects of one kind
                    in one namespace.
                  properties:
                    group:
                      description: Group is the API group, solar.opendefense.cloud.
                      type: string
                    kind:
                      description: Kind is the referring kind. Unknown kinds are ignored.
                      type: string
                    namespace:
                      description: Namespace is the referring namespace. There are
                        no wildcards.
                      type: string
                  required:
                  - group
                  - kind
                  - namespace
                  type: object
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              to:
                description: To selects the kinds in this namespace that they may
                  refer to.
                items:
                  description: ReferenceGrantTo selects the objects of one kind.
                  properties:
                    group:
                      description: Group is the API group, solar.opendefense.cloud.
                      type: string
                    kind:
                      description: Kind is the referenced kind. Unknown kinds are
                        ignored.
                      type: string
                  required:
                  - group
                  - kind
                  type: object
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
            required:
            - from
            - to
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
