# The Portal XRD. A tenant chooses only the version; composition.yaml fixes the rest.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: portals.platform.example.org
spec:
  group: platform.example.org
  scope: Namespaced
  names:
    kind: Portal
    plural: portals
    categories: [platform]
  # Prevent Portal editors from selecting another Composition.
  enforcedCompositionRef:
    name: portal
  versions:
    - name: v1
      served: true
      referenceable: true
      additionalPrinterColumns:
        - {name: VERSION, type: string, jsonPath: .spec.version}
        - {name: RELEASE, type: string, jsonPath: '.status.release.conditions[?(@.type=="Ready")].reason'}
        - {name: BILLED-SINCE, type: string, jsonPath: .status.subscription.activatedAt}
      schema:
        openAPIV3Schema:
          type: object
          description: A Portal is one tenant's installation of the platform service, and its Subscription.
          required: [spec]
          properties:
            spec:
              type: object
              required: [version]
              properties:
                version:
                  type: string
                  description: The version to run. Changing it upgrades the installation and keeps the Subscription.
                  enum: [2.3.0, 2.4.0]
            status:
              type: object
              properties:
                release:
                  type: object
                  properties:
                    conditions:
                      type: array
                      description: Conditions of the Release. DependenciesReady names what blocks it.
                      items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                subscription:
                  type: object
                  properties:
                    name: {type: string, description: 'Name of the Subscription.'}
                    activatedAt: {type: string, format: date-time, description: 'When billing started.'}
                    deactivatedAt: {type: string, format: date-time, description: 'When billing stopped.'}
                    monthMicros: {type: integer, format: int64, description: 'Amount accrued in the current UTC month, in millionths of the currency.'}
