. "$ASSERTIONS"

equal() { test "$2" = "$3" || { echo "$1: got '$2', want '$3'"; return 1; }; }
sql() { "$PSQL" "$DSN" -XAtq -c "$1"; }
field() { kubectl get "$1" -o "jsonpath=$2"; }
member() { NAMESPACE=$1 subscription "$2" "$3"; }

# has OBJECT TEXT... checks for each TEXT in the conditions and notes of a set or account.
has() {
  object=$1
  shift
  state=$(field "$object" '{range .status.conditions[*]}{.type}={.status}/{.reason} {.message};{end}{range .status.skipped[*]}{.namespace}={.reason};{end}{range .status.exceptions[*]}{.namespace}={.reason};{end}')
  for text; do
    case $state in *"$text"*) ;; *) echo "$object: want $text, got $state"; return 1 ;; esac
  done
}

# account NAME SPEC [METADATA] applies a BillingAccount.
account() {
  echo "{apiVersion: finops.stakater.com/v1alpha1, kind: BillingAccount, metadata: {name: $1, ${3:-}}, spec: {$2}}" | sed '1i ---' | kubectl apply -f -
}

# acme [METADATA] applies an account with a credit.
acme() {
  account acme 'namespaceSelector: {matchLabels: {customer: acme}}, credits: [{id: starter, amount: "100", currency: EUR}], budget: {amount: "0.5", currency: EUR, thresholds: [80, 100, 1000]}' "${1:-}"
}

# subscription_set NAME SELECTOR OFFERING applies a SubscriptionSet.
subscription_set() {
  kubectl apply -f - <<Y
apiVersion: finops.stakater.com/v1alpha1
kind: SubscriptionSet
metadata: {name: $1}
spec:
  namespaceSelector: $2
  template:
    metadata: {labels: {team: platform}}
    spec: {offeringRef: {name: $3, namespace: catalogue}}
Y
}

open_accounts() { sql "SELECT count(*) FROM billing_accounts a WHERE name = 'acme' AND deleted_at IS NULL AND id = (SELECT max(id) FROM billing_accounts WHERE uid = a.uid)"; }

# draw AMOUNT books a draw on the credit of acme, as the close of February would.
draw() {
  sql "INSERT INTO adjustments (cluster_id, id, kind, account, account_uid, term_id, period, billing_period, created_at, currency, amount_micros, reason)
    VALUES ('default', 'draw-$1', 'prepaid', 'acme', '$(field billingaccount/acme '{.status.recordedUID}')', 'starter', '2031-02-01Z', '2031-02-01Z', '2031-03-02Z', 'EUR', -$1 * 1000000, 'test')"
}
