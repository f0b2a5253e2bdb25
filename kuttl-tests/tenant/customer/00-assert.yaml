apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,billingaccounts.finops.stakater.com,platform -A -o yaml
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      ready globex-standard-seats
      assert_equal quantities '[{"meter":"seats","value":"10"}]' "$(subscription globex-standard-seats '{.spec.quantities}')"
      kubectl wait --for=condition=Ready $CUSTOMERS --all --timeout=0
      team() { kubectl --as=design -n studio patch "$1" globex --type=merge -p "$2" --dry-run=server; }
      rejected 'only the platform writes Customers' team $CUSTOMERS 'spec: {discounts: [{id: all, percent: "100"}]}'
      rejected 'spec.seats can only be raised' team $TENANTS 'spec: {seats: null}'
      rejected 'a Customer owns this Tenant' team $TENANTS 'spec: {plan: business}'
      rejected 'a Customer owns this Tenant' team $TENANTS 'metadata: {ownerReferences: null}'
      rejected 'spec.proration is a billing term' team $TENANTS 'spec: {plan: business, proration: null}'
      kubectl --as=design get $CUSTOMERS globex
      rejected Forbidden kubectl --as=design get $CUSTOMERS acme
      rejected Forbidden kubectl --as=design get billingaccounts.finops.stakater.com acme
      rejected 'together with a change of plan' kubectl patch $TENANTS acme -n shop --type=merge -p 'spec: {proration: Exact}' --dry-run=server
      assert_equal selector '{"matchLabels":{"stakater.com/tenant":"acme"}}' "$(kubectl get billingaccounts.finops.stakater.com acme -o 'jsonpath={.spec.namespaceSelector}')"
      use_namespace shop
      ready acme-cloud
      tenant_ready acme
      assert_condition acme cloud Active=True/ActivationSucceeded
      assert_equal Buckets 'shop {"namespace":"shop"}' "$(bucket '{.metadata.namespace} {.spec.forProvider.tags}')"
      rejected 'spec.bucket cannot be disabled' kubectl --as=storefront -n shop patch $TENANTS acme --type=merge -p 'spec: {bucket: null}' --dry-run=server
      team $TENANTS 'spec: {bucket: true}'
