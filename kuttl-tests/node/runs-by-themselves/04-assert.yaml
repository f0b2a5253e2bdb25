# The released Subscription's charges remain and are final.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: kubectl logs -n finops-operator-system -l app.kubernetes.io/managed-by=finops-operator --tail=40 --prefix
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -F' ' -c "
        SELECT count(*) > 0, bool_and(finalized), count(*) FILTER (WHERE charge_source = 'subscription' AND amount_micros = 250000)
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.name = 'acme-web'")
      test "$got" = "t t 1" || { echo "want charges, all of them final, one of them the closing period; got $got"; exit 1; }
      allocations=$("$PSQL" "$DSN" -XAtq -c "SELECT count(*) > 0 FROM allocation_hours WHERE row_count > 0")
      test "$allocations" = t
---
apiVersion: v1
kind: Event
metadata: {namespace: acme}
reason: Released
type: Normal
involvedObject: {kind: Subscription, name: acme-web}
