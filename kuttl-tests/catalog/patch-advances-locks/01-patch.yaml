# The patch is announced by webhook; no scan runs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      solarctl package push "$EXAMPLES/catalog/patch" --registry "http://$REGISTRY"
      notify cert-manager:1.15.1
