apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 240
collectors:
  - type: command
    command: kubectl get namespaces,crd,tenants.platform.example.org,subscriptions.finops.stakater.com -A -o wide
  - type: command
    command: kubectl get tenants.platform.example.org -A -o yaml
  - type: command
    command: tail -n 40 ${LOGS}/controller.log
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      # A recreated Tenant gets new Subscriptions.
      use_namespace five
      tenant_ready acme
      assert_composed acme acme-standard acme-standard-backup
      billed acme-standard
      billed acme-standard-backup
      kubectl get $SUBSCRIPTIONS -A -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}' | sort | comm -12 - "$LOGS/uids" | { ! grep .; }
      # All twelve old Subscriptions are deactivated and fully charged.
      assert_equal contracts 12 "$("$PSQL" "$DSN" -XAtqc "
        SELECT count(DISTINCT s.uid) FROM subscriptions s JOIN subscription_charges c ON c.cluster_id = s.cluster_id AND c.subscription_version_id = s.id
         WHERE s.uid IN ($(sed "s/.*/'&'/" "$LOGS/uids" | paste -sd, -)) AND s.deactivated_at IS NOT NULL AND c.finalized AND c.amount_micros > 0")"
      POSTGRES_CONNECTION_STRING="$DSN" "$PROVIDER" verify
