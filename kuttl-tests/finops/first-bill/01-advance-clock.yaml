# At the beginning of each hour both collectors run.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      for hour in 09 10 11 12; do
        at=2031-03-03T$hour:00:00Z
        "$HARNESS" time $at
        "$HARNESS" costjob finops-operator-system/allocations-hourly $at
        "$HARNESS" costjob finops-operator-system/charges-hourly $at
      done
