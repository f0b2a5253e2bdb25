apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: '"$HARNESS" next-hour'
