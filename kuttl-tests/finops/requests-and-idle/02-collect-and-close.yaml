apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      for at in 2031-03-31T21:00:00Z 2031-04-01T00:00:00Z; do
        "$HARNESS" time $at
        "$HARNESS" costjob finops-operator-system/allocations-hourly $at
        "$HARNESS" costjob finops-operator-system/charges-hourly $at
      done
      kubectl finops close --database --period 2031-03 --grace 0
