# kubectl stands in for Velero: it creates objects under new uids, and restores their
# status in a second request.
. "$ASSERTIONS"
NAMESPACE=acme

# back_up_and_lose KIND NAMESPACE NAME saves an object and removes it.
back_up_and_lose() {
  kubectl get "$1.finops.stakater.com" "$3" -n "$2" -o json >"$LOGS/backup-$3.json"
  kubectl delete -f "$LOGS/backup-$3.json" --wait=false
  kubectl patch -f "$LOGS/backup-$3.json" --type=merge -p '{"metadata":{"finalizers":null}}' || true
  kubectl wait --for=delete "$1.finops.stakater.com/$3" -n "$2" --timeout=120s
}

# lose_all pauses the Subscriptions first, so that no deactivation is recorded. Their
# backups are paused too.
lose_all() {
  kubectl annotate subscriptions.finops.stakater.com --all -n acme crossplane.io/paused=true
  kubectl wait subscriptions.finops.stakater.com --all -n acme --for=condition=Synced=False --timeout=120s
  back_up_and_lose subscriptions acme acme-web
  back_up_and_lose subscriptions acme acme-platform
  back_up_and_lose offerings catalogue managed-web
  back_up_and_lose offerings catalogue platform-standard
}

unpause() { kubectl annotate subscriptions.finops.stakater.com --all -n acme crossplane.io/paused-; }

restore() {
  for name; do
    kubectl patch --local -f "$LOGS/backup-$name.json" --type=merge -o json \
      -p '{"metadata":{"uid":null,"resourceVersion":null,"creationTimestamp":null},"status":null}' | kubectl create -f -
  done
}

restore_status() {
  for name; do
    status=$(kubectl patch --local -f "$LOGS/backup-$name.json" --type=merge -p '{}' -o 'jsonpath={.status}')
    kubectl patch -f "$LOGS/backup-$name.json" --subresource=status --type=merge -p "{\"status\":$status}"
  done
}

# collect HH runs both collectors at that hour.
collect() {
  "$HARNESS" time "2031-03-03T$1:00:00Z"
  "$HARNESS" costjob finops-operator-system/allocations-hourly "2031-03-03T$1:00:00Z"
  "$HARNESS" costjob finops-operator-system/charges-hourly "2031-03-03T$1:00:00Z"
}

equal() { test "$2" = "$3" || { echo "$1: got '$2', want '$3'"; return 1; }; }

# stored_web_fee prints the number of uids with charges, and the fee of acme-web.
stored_web_fee() {
  "$PSQL" "$DSN" -XAtq -c "
    SELECT count(DISTINCT c.subscription_uid), sum(c.amount_micros) FILTER (WHERE s.name = 'acme-web')
      FROM subscription_charges c JOIN subscriptions s ON s.id = c.subscription_version_id
     WHERE c.charge_source = 'subscription'"
}

# web_fee_is MICROS checks the fee of acme-web in the database and in status.costs.
web_fee_is() {
  equal "stored fee" "$(stored_web_fee)" "2|$1"
  equal "fee of the day" "$(subscription acme-web '{.status.costs[1].breakdown[?(@.name=="subscription")].current}')" "$1"
}
