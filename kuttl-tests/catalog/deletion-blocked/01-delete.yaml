# The status names a consumer.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      kubectl delete "$(object lib:1.0.0)" -n "$NAMESPACE" --wait=false
