# Test stand-in for the multi-tenant operator's CRD, with only the fields that the
# provider writes.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: opencosts.dependencies.tenantoperator.stakater.com
spec:
  group: dependencies.tenantoperator.stakater.com
  scope: Namespaced
  names:
    plural: opencosts
    singular: opencost
    kind: OpenCost
    listKind: OpenCostList
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                opencost:
                  type: object
                  # Preserve the operator's other fields.
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    cloudIntegrationSecret:
                      type: string
                      # The name of a Secret.
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    cloudCost:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        enabled:
                          type: boolean
                    customPricing:
                      type: object
                      properties:
                        enabled:
                          type: boolean
