# Tenant helpers that extend $ASSERTIONS. They operate in $NAMESPACE:
#
#   . "$TEST_DIR/../tenant.sh"; use_namespace shop; tenant_not_ready acme; assert_condition acme addOns.audit Ready=False/TargetNotFound

. "$ASSERTIONS"

# use_namespace NAMESPACE sets the namespace for later calls.
use_namespace() { NAMESPACE=$1; }

# tenant NAME JSONPATH prints a field of a Tenant.
tenant() { kubectl get tenants.platform.example.org "$1" -n "$NAMESPACE" -o "jsonpath=$2"; }

# assert_equal LABEL WANT GOT fails unless WANT equals GOT.
assert_equal() { test "$2" = "$3" || { echo "$1: want $2, got $3"; return 1; }; }

tenant_ready() { assert_equal "Tenant $1" "Ready=True Synced=True" "$(tenant "$1" 'Ready={.status.conditions[?(@.type=="Ready")].status} Synced={.status.conditions[?(@.type=="Synced")].status}')"; }
tenant_not_ready() { assert_equal "Tenant $1" "Ready=False Synced=True" "$(tenant "$1" 'Ready={.status.conditions[?(@.type=="Ready")].status} Synced={.status.conditions[?(@.type=="Synced")].status}')"; }

# assert_condition NAME PART CONDITION=STATUS/REASON checks a Subscription condition in the
# Tenant's status.
assert_condition() {
  type=${3%%=*}
  assert_equal "Tenant $1, $2" "$3" "$type=$(tenant "$1" "{.status.$2.conditions[?(@.type==\"$type\")].status}/{.status.$2.conditions[?(@.type==\"$type\")].reason}")"
}

# assert_composed NAME WANT... checks the exact list of a Tenant's Subscriptions.
assert_composed() {
  object_name=$1
  shift
  assert_equal "Tenant $object_name Subscriptions" "$*" "$(kubectl get subscriptions.finops.stakater.com -n "$NAMESPACE" -l "crossplane.io/composite=$object_name" -o 'jsonpath={.items[*].metadata.name}')"
}

# assert_not_found KIND NAME checks that the object does not exist.
assert_not_found() { assert_equal "$1 $2" "" "$(kubectl get "$1" "$2" -n "$NAMESPACE" --ignore-not-found -o name)"; }

SUBSCRIPTIONS=subscriptions.finops.stakater.com
TENANTS=tenants.platform.example.org

# patch_tenant NAME FIELDS merges FIELDS into a Tenant's spec, such as "{addOns: {backup: true}}".
patch_tenant() { kubectl patch "$TENANTS" "$1" -n "$NAMESPACE" --type=merge -p "spec: $2"; }

# next_hour advances to the next hour and runs the collectors.
next_hour() { "$HARNESS" next-hour; }
