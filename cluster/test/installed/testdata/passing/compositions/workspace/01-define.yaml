apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply: [../../catalogue.yaml]
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: workspaces.example.org}
spec:
  scope: Namespaced
  group: example.org
  names: {kind: Workspace, plural: workspaces}
  versions:
    - name: v1
      served: true
      referenceable: true
      schema:
        openAPIV3Schema: {type: object}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: workspace}
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: Workspace}
  mode: Pipeline
  pipeline:
    - step: subscribe
      functionRef: {name: function-workspace}
      input:
        apiVersion: pt.fn.crossplane.io/v1beta1
        kind: Resources
        resources:
          - name: plan
            base:
              apiVersion: finops.stakater.com/v1alpha1
              kind: Subscription
              spec:
                offeringRef: {name: workspace, namespace: default}
            patches: [{fromFieldPath: metadata.name}]
