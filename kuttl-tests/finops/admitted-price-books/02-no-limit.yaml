# Without the flag, the annotated PriceBook wins.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller
