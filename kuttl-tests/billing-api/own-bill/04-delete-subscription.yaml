apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      kubectl delete subscriptions.finops.stakater.com globex-shop -n globex --wait=false
