# A Tenant stays ready when Crossplane reconciles a version from before it became ready,
# as it does when its cache lags. A stopped function holds that reconcile between its
# read and its write.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      acme() { verb=$1; shift; kubectl "$verb" -n shop "$TENANTS/acme" "$@"; }
      since=2001-01-01T00:00:00Z
      set_ready() {
        acme patch --subresource=status --type=merge -p "status: {conditions: [{type: Ready, status: '$1', reason: $2,
          lastTransitionTime: '$since', observedGeneration: $(tenant acme '{.metadata.generation}')}]}"
      }

      kubectl apply -f "$EXAMPLES/tenant/tenant.yaml"
      acme wait --for=condition=Ready --timeout=60s
      # The pause ensures that no earlier reconcile is waiting for the function.
      acme annotate crossplane.io/paused=true
      acme wait --for=condition=Synced=False --timeout=60s
      "$HARNESS" function function-auto-ready down
      set_ready False Creating

      # Crossplane records the event after it has read the Tenant.
      acme annotate crossplane.io/paused- crossplane.io/reconcile-requested-at=now
      until kubectl get events -n shop -o name --field-selector reason=ReconcileRequestHandled | grep -q .; do sleep 0.2; done
      set_ready True Available
      "$HARNESS" function function-auto-ready up

      acme wait --for=condition=Synced --timeout=60s
      assert_equal "Ready and its last transition" "True $since" \
        "$(tenant acme '{range .status.conditions[?(@.type=="Ready")]}{.status} {.lastTransitionTime}{end}')"
    timeout: 180
