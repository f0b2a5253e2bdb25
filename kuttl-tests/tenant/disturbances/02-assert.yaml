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
      for n in 1 2 3 4 5 6; do
        use_namespace "team-$n"
        assert_composed acme acme-standard acme-standard-audit acme-standard-backup
        tenant_ready acme
        for name in acme-standard acme-standard-backup acme-standard-audit; do
          expect "$name" "Synced=True/ReconcileSuccess;"
          assert_equal annotations "" "$(subscription "$name" '{.metadata.annotations.crossplane\.io/external-create-pending}')"
        done
      done
      # Each Subscription has one recorded version, so none was created twice.
      assert_equal recorded 18 "$("$PSQL" "$DSN" -XAtq -c "SELECT count(DISTINCT uid) FROM subscriptions WHERE namespace LIKE 'team-%'")"
