# A missing dependency is named, also to indirect consumers, until it arrives.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push app:1.0.0 lib:^1.0.0
      push lib:1.0.0 database:^2.0.0
      scan first
