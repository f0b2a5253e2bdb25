# One charge run catches up on the rest of March.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      at=2031-04-01T00:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
    timeout: 240
