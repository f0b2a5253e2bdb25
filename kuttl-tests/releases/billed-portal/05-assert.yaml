apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      equal '' "$(kubectl get subscriptions.finops.stakater.com -n acme -o name)"
      bills acme,1.000000 globex,0.250000
      equal '4 1000000 t' "$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT count(*) FILTER (WHERE amount_micros > 0), sum(amount_micros), bool_and(finalized)
          FROM subscription_charges WHERE subscription_uid = '$(cut -d' ' -f2 "$LOGS/acme")'")"
      "$PROVIDER" verify
