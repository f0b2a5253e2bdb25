# Without prune, neither a new selector nor a new Offering ends anything.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      kubectl annotate billingaccount acme "finops.stakater.com/restored-from=$(cat "$LOGS/account-uid")"
      kubectl delete subscriptionset second --cascade=foreground
      kubectl apply -f - <<Y
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {name: cpu-only, namespace: catalogue}
      spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
      Y
      subscription_set paid '{matchLabels: {customer: acme}}' cpu-only
      "$HARNESS" time 2031-03-03T10:00:00Z
      "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T10:00:00Z
