# Tenants delete and edit their Subscriptions. The account is lost without a deletion and applied again.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      member blue paid '{.status.activatedAt}' > "$LOGS/activated"
      kubectl delete subscriptions.finops.stakater.com paid -n blue
      kubectl patch subscriptions.finops.stakater.com paid -n green --type=merge -p '{"metadata":{"labels":null},"spec":{"usageSources":null}}'
      kubectl label namespace blue region=eu
      kubectl annotate billingaccount acme crossplane.io/paused=true
      kubectl wait --for=condition=Synced=False billingaccount/acme
      kubectl patch billingaccount acme --type=merge -p '{"metadata":{"finalizers":null}}'
      kubectl delete billingaccount acme
      acme
