# A restored Subscription is settled like any other, with its closing tick at 15:20.
# Restoring it with its status after that bills nothing more.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      kubectl delete subscriptions.finops.stakater.com acme-web -n acme --wait=false
      kubectl wait subscriptions.finops.stakater.com/acme-web -n acme --for=condition=Active=False --timeout=120s
      collect 18
      released acme-web
      restore acme-web
      restore_status acme-web
      collect 20
      equal "stored fee" "$(stored_web_fee)" "2|1750000"
      unpause
