apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-06T10:00:00Z
      "$HARNESS" costjob finops-operator-system/charges-hourly 2031-03-06T10:00:00Z
