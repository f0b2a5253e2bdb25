apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,offerings.finops.stakater.com -A -o yaml
  - type: command
    command: kubectl get crd
  - type: command
    command: tail -n 30 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      # All Subscriptions are released, and the CRDs are recreated.
      [ -z "$(kubectl get subscriptions.finops.stakater.com,offerings.finops.stakater.com -A -o name)" ]
      [ -z "$(kubectl get crd -o 'jsonpath={range .items[*]}{.metadata.deletionTimestamp}{end}')" ]
      [ "$(kubectl get crd -o name | grep -c finops)" = 9 ]
      # Earlier charges are unchanged, and new ones were added.
      "$PSQL" "$DSN" -Atc "SELECT subscription_uid, window_start, charge_source, amount_micros FROM subscription_charges WHERE finalized ORDER BY 1, 2, 3" > "$LOGS/after"
      [ -z "$(comm -23 "$LOGS/charges" "$LOGS/after")" ]
      [ "$(wc -l < "$LOGS/after")" -gt "$(wc -l < "$LOGS/charges")" ]
