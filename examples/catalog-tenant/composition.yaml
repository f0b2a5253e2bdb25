# Deploys the platform service for a Portal, and bills it from the time it is published.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: portal
spec:
  compositeTypeRef:
    apiVersion: platform.example.org/v1
    kind: Portal
  mode: Pipeline
  pipeline:
    - step: compose
      functionRef:
        name: function-patch-and-transform
      input:
        apiVersion: pt.fn.crossplane.io/v1beta1
        kind: Resources
        # Make the status write conditional on the version that Crossplane read. Otherwise
        # a stale read of the Portal briefly reverts its Ready condition.
        environment:
          patches:
            - {type: FromCompositeFieldPath, fromFieldPath: metadata.resourceVersion, toFieldPath: resourceVersion}
            - {type: ToCompositeFieldPath, fromFieldPath: resourceVersion, toFieldPath: metadata.resourceVersion}
        resources:
          # Do not rename this entry or the Release. Crossplane would delete the Release,
          # which permanently deactivates its Subscription.
          - name: release
            base:
              apiVersion: solar.opendefense.cloud/v1alpha1
              kind: Release
              spec:
                componentVersionRef: {namespace: catalog}
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.targetNamespace}
              # With the default uniqueName, a Target would run the service for one tenant only.
              - type: CombineFromComposite
                combine:
                  strategy: string
                  variables: [{fromFieldPath: metadata.namespace}, {fromFieldPath: metadata.name}]
                  string: {fmt: '%s.%s'}
                toFieldPath: spec.uniqueName
              # "solarctl explain platform-service:VERSION" prints these names.
              - fromFieldPath: spec.version
                toFieldPath: spec.componentVersionRef.name
                transforms:
                  - type: map
                    map:
                      2.3.0: example-com-platform-service-2-3-0-4f8b147d
                      2.4.0: example-com-platform-service-2-4-0-2604a266
              - {type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.release.conditions}
          - name: binding
            base:
              apiVersion: solar.opendefense.cloud/v1alpha1
              kind: ReleaseBinding
              spec:
                targetRef: {name: edge-1, namespace: catalog}
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: metadata.name}
              - {fromFieldPath: metadata.name, toFieldPath: spec.releaseRef.name}
          # Crossplane generates the name. With a fixed one, a recreated Portal would run
          # unbilled until the charges of the deleted Subscription are final.
          - name: subscription
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              metadata:
                annotations:
                  # Without this, billing starts as soon as the Release exists.
                  finops.stakater.com/target-gate: ready
              spec:
                offeringRef: {name: portal, namespace: catalogue}
                lifecycle:
                  targetRef: {apiVersion: solar.opendefense.cloud/v1alpha1, kind: Release}
            patches:
              - {fromFieldPath: metadata.name, toFieldPath: spec.lifecycle.targetRef.name}
              - {fromFieldPath: metadata.namespace, toFieldPath: spec.lifecycle.targetRef.namespace}
              - {type: ToCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: status.subscription.name}
              - {type: ToCompositeFieldPath, fromFieldPath: status.activatedAt, toFieldPath: status.subscription.activatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: status.deactivatedAt, toFieldPath: status.subscription.deactivatedAt}
              - {type: ToCompositeFieldPath, fromFieldPath: 'status.costs[2].current', toFieldPath: status.subscription.monthMicros}
    - step: readiness
      functionRef:
        name: function-auto-ready
