# A patch of cert-manager reaches every consumer's lock, the recorded versions of its
# dependencies, although no consumer is published again. portal depends on it indirectly.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      solarctl package push "$EXAMPLES/catalog/base" --registry "http://$REGISTRY"
      push ingress:1.0.0 cert-manager:~1.15.0
      push portal:1.0.0 ingress:^1.0.0
      scan first
