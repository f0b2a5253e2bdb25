apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      # Applied in an assertion, which is retried until the webhook is served.
      kubectl apply -n "$NAMESPACE" -f - <<END
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: ComponentVersion
      metadata: {name: ingress}
      spec: {componentRef: {name: ingress}, tag: 1.0.0, layer: infrastructure}
      ---
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Release
      metadata: {name: ingress}
      spec: {componentVersionRef: {name: ingress}}
      END
      kubectl wait --for=condition=InUse componentversions/ingress -n "$NAMESPACE" --timeout=5s
