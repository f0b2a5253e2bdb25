apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      kubectl get $SUBSCRIPTIONS -A -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}' | sort > "$LOGS/uids"
      # One: Tenant, package, namespace. Two: namespace, package.
      kubectl delete $TENANTS acme -n one --wait=false
      kubectl delete namespace two --wait=false
      for team in one two; do
        kubectl wait --for=jsonpath='{.status.deactivatedAt}' $SUBSCRIPTIONS --all -n "$team" --timeout=120s
      done
      # Six: all three concurrently.
      kubectl delete $TENANTS/acme namespace/six providers.pkg.crossplane.io/provider-finops -n six --wait=false
      kubectl wait --for=delete providers.pkg.crossplane.io/provider-finops --timeout=120s
      kubectl wait --for=jsonpath='{.metadata.deletionTimestamp}' $SUBSCRIPTIONS --all -A --timeout=120s
      # Three: package, Tenant, namespace. Four: package, namespace. Five keeps its Tenant.
      kubectl delete $TENANTS acme -n three --wait=false
      kubectl delete namespace one three four --wait=false
    timeout: 420
