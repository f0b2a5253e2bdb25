# Remove the clock offset and wait for scheduled runs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller
apply:
  - ../every-minute.yaml
