apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl annotate subscriptions.finops.stakater.com paused -n acme crossplane.io/paused=true
      "$HARNESS" time 2031-03-03T08:40:00Z
      kubectl delete subscriptions.finops.stakater.com twin forced paused -n acme --wait=false
