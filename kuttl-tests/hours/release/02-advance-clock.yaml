apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} time +1h
  - command: ${HARNESS} costjob finops-operator-system/stories-charges
