apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T09:10:00Z
      "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T09:00:00Z
      # The last hour is collected, but the one-hour release delay has not elapsed.
      kubectl get subscriptions.finops.stakater.com acme-web -n acme
      "$HARNESS" time 2031-03-03T09:40:00Z
