# A stand-in for the Bucket of provider-aws-s3, with the fields that the example sets.
# It has no controller, so its status defaults to ready.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: buckets.s3.aws.m.upbound.io
spec:
  group: s3.aws.m.upbound.io
  scope: Namespaced
  names: {kind: Bucket, plural: buckets}
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [forProvider]
              properties:
                forProvider:
                  type: object
                  required: [region]
                  properties:
                    region: {type: string}
                    tags: {type: object, additionalProperties: {type: string}}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              default:
                conditions: [{type: Ready, status: "True", reason: Available, lastTransitionTime: "2031-03-01T00:00:00Z"}]
---
# Crossplane gets this access when it installs a provider.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bucket-composer
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
  - apiGroups: [s3.aws.m.upbound.io]
    resources: [buckets]
    verbs: [create, delete, get, list, patch, update, watch]
