# A ComponentVersion cannot be deleted until its last consumer is gone.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push lib:1.0.0
      push shop:1.0.0 lib:^1.0.0
      push wiki:1.0.0 lib:^1.0.0
      scan first
