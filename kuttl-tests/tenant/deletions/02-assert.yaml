apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,tenants.platform.example.org -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      for team in one two; do
        use_namespace "$team"
        assert_not_found $TENANTS acme
        assert_composed acme
      done
      # The recreated Tenant has a new Subscription.
      use_namespace four
      tenant_ready acme
      assert_composed acme acme-standard acme-standard-backup
      kubectl get $SUBSCRIPTIONS -n four -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}' | grep -Fxf "$LOGS/old" && exit 1
      assert_equal "namespace three" "" "$(kubectl get namespace three --ignore-not-found -o name)"
      # Each Tenant's plan, backup and audit charges remain.
      assert_equal charges "four 3;one 3;three 3;two 3;" "$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT s.namespace, count(DISTINCT s.name) FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE c.finalized AND c.amount_micros > 0 GROUP BY 1 ORDER BY 1" | tr '\n' ';')"
