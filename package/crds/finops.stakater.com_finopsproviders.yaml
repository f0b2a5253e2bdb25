---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: finopsproviders.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: FinOpsProvider
    listKind: FinOpsProviderList
    plural: finopsproviders
    singular: finopsprovider
  scope: Cluster
  versions:
  - additionalPrinterColumns:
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
          A FinOpsProvider configures OpenCost for the cluster's hosting environment. It
          is a singleton named default. Deleting it does not revert the configuration.
          Collection and billing do not depend on it.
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
            description: Spec identifies the hosting environment.
            properties:
              awsoptions:
                description: AWSOptions configures a cluster on Amazon Web Services.
                properties:
                  cloudIntegrationSecret:
                    description: |-
                      CloudIntegrationSecret is the name of OpenCost's cloud integration Secret. The
                      provider passes the name to OpenCost and never reads the Secret. If it is empty,
                      these options have no effect.
                    type: string
                  pricingModelSource:
                    description: |-
                      PricingModelSource enables OpenCost's custom pricing when set to Pricebook
                      (case-sensitive). Any other value, including an empty one, leaves that setting
                      unchanged. The active PriceBook is written to OpenCost's pricing document in
                      either case.
                    type: string
                type: object
              azureoptions:
                description: AzureOptions configures a cluster on Microsoft Azure.
                properties:
                  cloudIntegrationSecret:
                    description: |-
                      CloudIntegrationSecret is the name of OpenCost's cloud integration Secret. The
                      provider passes the name to OpenCost and never reads the Secret. If it is empty,
                      these options have no effect.
                    type: string
                  pricingModelSource:
                    description: |-
                      PricingModelSource enables OpenCost's custom pricing when set to Pricebook
                      (case-sensitive). Any other value, including an empty one, leaves that setting
                      unchanged. The active PriceBook is written to OpenCost's pricing document in
                      either case.
                    type: string
                type: object
              gcpoptions:
                description: GCPOptions configures a cluster on Google Cloud.
                properties:
                  cloudIntegrationSecret:
                    description: |-
                      CloudIntegrationSecret is the name of OpenCost's cloud integration Secret. The
                      provider passes the name to OpenCost and never reads the Secret. If it is empty,
                      these options have no effect.
                    type: string
                  pricingModelSource:
                    description: |-
                      PricingModelSource enables OpenCost's custom pricing when set to Pricebook
                      (case-sensitive). Any other value, including an empty one, leaves that setting
                      unchanged. The active PriceBook is written to OpenCost's pricing document in
                      either case.
                    type: string
                type: object
              onpremoptions:
                description: |-
                  OnPremOptions configures an on-premises cluster. It always enables OpenCost's
                  custom pricing.
                properties:
                  pricingModelSource:
                    description: |-
                      PricingModelSource has no effect, because custom pricing is always enabled on
                      premises.
                    type: string
                type: object
            type: object
            x-kubernetes-validations:
            - message: At least one provider option (awsoptions, gcpoptions, azureoptions,
                onpremoptions) must be set
              rule: has(self.awsoptions) || has(self.gcpoptions) || has(self.azureoptions)
                || has(self.onpremoptions)
            - message: Exactly one provider option (awsoptions, gcpoptions, azureoptions,
                onpremoptions) must be set
              rule: '(has(self.awsoptions) ? 1 : 0) + (has(self.gcpoptions) ? 1 :
                0) + (has(self.azureoptions) ? 1 : 0) + (has(self.onpremoptions) ?
                1 : 0) == 1'
          status:
            description: Status reports whether OpenCost's configuration matches the
              spec.
            properties:
              conditions:
                description: |-
                  Conditions report whether the options are valid and applied to the OpenCost
                  resource (Ready) and whether the last reconcile succeeded (Synced).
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
              lastSyncTime:
                description: |-
                  LastSyncTime is when the options were last applied, or found to be up to date
                  after a spec change.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              observedGeneration:
                description: ObservedGeneration is the last reconciled generation.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: FinOpsProvider must be named 'default' (singleton).
          rule: self.metadata.name == 'default'
    served: true
    storage: true
    subresources:
      status: {}
