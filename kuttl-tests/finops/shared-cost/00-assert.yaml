# The first version is recorded.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      conditions sharedcost/staff Ready=True/ValidationSucceeded Synced=True/ReconcileSuccess
      equal versions "$(sql 'SELECT count(*) FROM shared_costs')" 1
      equal activations "$(sql 'SELECT count(DISTINCT uid) FROM subscriptions WHERE activated_at IS NOT NULL')" 2
      kubectl get cronjob -n finops-operator-system charges-hourly-cronjob
