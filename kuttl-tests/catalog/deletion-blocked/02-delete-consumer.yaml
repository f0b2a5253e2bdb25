# One consumer is enough to block the deletion.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      kubectl delete "$(object shop:1.0.0)" -n "$NAMESPACE" --wait=false
