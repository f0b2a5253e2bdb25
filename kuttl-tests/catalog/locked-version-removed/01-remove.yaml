# A removal takes two scans.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      unpublish lib:1.1.0
      scan second
      scan third
