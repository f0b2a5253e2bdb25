apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: . "$ASSERTIONS"; ready research
