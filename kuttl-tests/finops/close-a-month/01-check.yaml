apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      rejected MonthNotOver kubectl finops close --database --period 2031-03

      at=2031-04-02T01:00:00Z
      "$HARNESS" time $at
      rejected ChargesNotFinal kubectl finops close --database --period last-month
      NAMESPACE=finops-operator-system
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=False/CloseBlocked
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
  # Active since March 3, the Subscription owes the 28 fees of March 4 to 31.
  - script: kubectl finops close --database --period last-month --dry-run | grep -F ' 280.00 EUR'
