. "$ASSERTIONS"

api=/apis/billing.finops.stakater.com/v1alpha1

# onboard NAMESPACE USER creates a namespace whose bill the user may read.
onboard() {
  kubectl create namespace "$1"
  kubectl create rolebinding bills -n "$1" --clusterrole=finops-operator-billing-viewer-role --user="$2"
}

# as USER ARGUMENT... runs the plugin without database credentials.
as() {
  user=$1
  shift
  POSTGRES_CONNECTION_STRING= kubectl finops "$@" --as="$user"
}

# prints TEXT COMMAND...: the command succeeds, and its output contains TEXT.
prints() {
  want_text=$1
  shift
  output=$("$@") || return 1
  case $output in *"$want_text"*) ;; *) printf 'want: %s\ngot:  %s\n' "$want_text" "$output"; return 1 ;; esac
}

# same_as_database ARGUMENT...: alice gets what --database prints for her namespace.
same_as_database() {
  kubectl finops "$@" -n acme --database > "$LOGS/database.out"
  as alice "$@" -n acme > "$LOGS/api.out"
  diff "$LOGS/database.out" "$LOGS/api.out"
}

# hidden_from_alice PATTERN REQUEST: the cluster-wide report matches the pattern, and that
# of alice's namespace does not.
hidden_from_alice() {
  kubectl get --raw "$api/$2" > "$LOGS/cluster.out"
  kubectl get --raw "$api/namespaces/acme/$2" --as=alice > "$LOGS/alice.out"
  grep -Eq "$1" "$LOGS/cluster.out" || { echo "$2: the cluster-wide report lacks $1"; return 1; }
  if grep -E "$1" "$LOGS/alice.out"; then echo "$2: alice sees $1"; return 1; fi
}

# charge_at TIME advances the clock and runs both collectors.
charge_at() {
  "$HARNESS" time "$1"
  "$HARNESS" costjob finops-operator-system/allocations-hourly "$1"
  "$HARNESS" costjob finops-operator-system/charges-hourly "$1"
}
