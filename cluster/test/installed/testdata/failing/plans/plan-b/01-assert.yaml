apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 3
collectors: # Long diagnostics must not hide the reason for the failure.
  - type: command
    command: seq 100
commands:
  - script: echo "got $((6 * 7)) micros"; exit 1
