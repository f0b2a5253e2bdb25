apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      "$HARNESS" function function-cel-filter up
    timeout: 60
