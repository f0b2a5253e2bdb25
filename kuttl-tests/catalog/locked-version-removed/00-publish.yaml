# When the version in a lock leaves the registry, its consumer is not downgraded.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push lib:1.0.0
      push lib:1.1.0
      push app:1.0.0 lib:^1.0.0
      scan first
