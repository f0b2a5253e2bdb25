apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT count(DISTINCT s.name) FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.namespace = 'acme' AND s.tenant = 'acme' AND c.finalized")
      test "$got" = 2 || { echo "want charges of 2 Subscriptions, got $got"; exit 1; }
