# The example components are discovered, and their dependencies locked.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl solar package push "$EXAMPLES/catalog/base" --registry "http://$REGISTRY"
      kubectl apply -n "$NAMESPACE" -f - <<END
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Registry
      metadata: {name: local}
      spec: {hostname: "$REGISTRY", plainHTTP: true, scanInterval: 1h}
      END
