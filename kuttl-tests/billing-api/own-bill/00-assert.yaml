apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . ./tenants.sh
      NAMESPACE=acme ready acme-web
      NAMESPACE=globex ready globex-shop
      kubectl get cronjobs -n finops-operator-system allocations-hourly-cronjob charges-hourly-cronjob
      prints true kubectl get pricebooks -A -o 'jsonpath={.items[*].status.active}'
      # The controller records activations and namespace uids in the background.
      prints '"activatedAt": "2031' as alice explain acme/acme-platform 2031-03 -o json
      prints '"activatedAt": "2031' as alice explain acme/acme-web 2031-03 -o json
      prints '"activatedAt": "2031' as bob explain globex/globex-shop 2031-03 -o json
