# The same lock is valid again once the version returns.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push lib:1.1.0
      scan fourth
