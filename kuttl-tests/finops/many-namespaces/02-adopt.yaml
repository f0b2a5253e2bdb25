# The set is deleted and created again. Then the first hour is charged.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      kubectl delete subscriptionset paid --cascade=foreground
      subscription_set paid '{matchLabels: {tier: paid}}' usage
      "$HARNESS" time 2031-03-03T09:00:00Z
      for job in allocations charges; do "$HARNESS" costjob finops-operator-system/$job-hourly 2031-03-03T09:00:00Z; done
