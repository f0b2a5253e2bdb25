. "$TEST_DIR/../sets-and-accounts/helpers.sh"

# apply KIND METADATA SPEC applies an object, and prints its warnings.
apply() { printf '%s\n' --- "{apiVersion: finops.stakater.com/v1alpha1, kind: $1, metadata: {$2}, spec: {$3}}" | kubectl apply -f - 2>&1; }

# shared NAME SPEC applies a SharedCost.
shared() { apply SharedCost "name: $1" "$2"; }

# install applies the PriceBook and the CostJobs.
install() { for file in 00-namespaces 10-provider 20-pricebook 50-costjobs; do kubectl apply -f "$EXAMPLES/quickstart/$file.yaml"; done; }

# charge TIME sets the billing clock and runs the charge collector.
charge() {
  "$HARNESS" time "$1"
  "$HARNESS" costjob finops-operator-system/charges-hourly "$1"
}

# recorded NAME EXPRESSION evaluates SQL on the newest version of a SharedCost.
recorded() { sql "SELECT $2 FROM shared_costs WHERE name = '$1' ORDER BY id DESC LIMIT 1"; }

# event NAMESPACE REASON NAME: the SharedCost has such an event.
event() { kubectl get events -n "$1" --field-selector "reason=$2,involvedObject.name=$3" -o name | grep -q . || { echo "$3 has no event $2"; return 1; }; }

# bill MONTH prints the bill by namespace.
bill() { kubectl finops bill --database -A --period "$1" --by namespace; }
