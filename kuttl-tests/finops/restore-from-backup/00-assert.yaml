# Billing starts at 08:20.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      ready acme-web
      kubectl get cronjob allocations-hourly-cronjob charges-hourly-cronjob -n finops-operator-system
