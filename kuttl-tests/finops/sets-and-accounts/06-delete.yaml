# A backup of the deleted account is restored, and the set is deleted.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      kubectl annotate billingaccount acme "finops.stakater.com/restored-from=$(cat "$LOGS/account-uid")"
      kubectl delete subscriptionset paid
