apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      pending plan-20310416 NotStarted
      pending backup-20310416 ParentSubscriptionNotReady
      pending support-20310416 ParentSubscriptionNotReady
      test "$(subscription plan-20310416 '{.metadata.labels.team} {.spec.budget.amountMicros}')" = "web 500000000"
      kubectl finops bill --database --forecast --period 2031-04 | grep -E '^TOTAL.* 240.00 EUR'
      impact=$(kubectl finops impact --database acme/plan acme/plan-20310416)
      echo "$impact"
      echo "$impact" | grep -F 'acme/backup ends at 2031-04-16T00:00:00Z without the deletion.'
      echo "$impact" | grep -F 'acme/backup-20310416 would no longer start at 2031-04-16T00:00:00Z.'
