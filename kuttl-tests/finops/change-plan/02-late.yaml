apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      "$HARNESS" time 2031-05-01T00:00:00Z
