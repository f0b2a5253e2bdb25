# The dependency arrives at 10:30. That completes the upgrade and starts the billing of globex.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      "$HARNESS" time 2031-03-03T10:30:00Z
      guide 'Deliver the dependency'
