apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl patch subscriptions.finops.stakater.com forced paused -n acme --type=merge -p '{"metadata":{"finalizers":[]}}'
      "$HARNESS" time 2031-03-03T09:00:00Z
      "$HARNESS" costjob finops-operator-system/charges-hourly 2031-03-03T09:00:00Z
