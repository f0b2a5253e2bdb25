apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get providerrevisions.pkg.crossplane.io -o wide
  - type: command
    command: kubectl get pods,jobs -A -o wide
  - type: command
    command: kubectl logs -n crossplane-system -l pkg.crossplane.io/provider=provider-finops --tail=40
commands:
  - script: |
      set -e
      assert_equal() { [ "$2" = "$3" ] || { echo "$1: want $2, got $3"; return 1; }; }
      current=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}')
      assert_equal "old revision" Inactive "$(kubectl get providerrevisions.pkg.crossplane.io "$(cat "$LOGS/revision")" -o 'jsonpath={.spec.desiredState}')"
      assert_equal "controller's pods" "$current True" "$(kubectl get pods -n crossplane-system -l pkg.crossplane.io/provider=provider-finops -o 'jsonpath={.items[*].metadata.labels.pkg\.crossplane\.io/revision} {.items[*].status.conditions[?(@.type=="Ready")].status}')"
      # No Subscription was activated again or deactivated.
      kubectl get subscriptions.finops.stakater.com -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort | diff "$LOGS/before" -
      for condition in Ready Active Synced; do
        kubectl wait --for=condition=$condition subscriptions.finops.stakater.com --all -A --timeout=0
      done
      # The in-flight run stored its complete hour.
      assert_equal "hours" t "$("$PSQL" "$DSN" -Atc "SELECT count(DISTINCT hour) >= 2 FROM provider_allocations")"
      for job in allocations-hourly charges-hourly; do
        assert_equal $job Success "$(kubectl get costjobs.finops.stakater.com -n finops-operator-system $job -o 'jsonpath={.status.lastExecutionStatus}')"
      done
      # The new pod serves the webhooks.
      kubectl create --dry-run=server -f - <<Y 2>&1 | grep -q CircularDependencyDetected
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {namespace: default, name: itself}
      spec:
        offeringRef: {namespace: default, name: any}
        parent: {subscriptionRef: {namespace: default, name: itself}}
      Y
