# Tenant helpers that extend $ASSERTIONS. They operate in $NAMESPACE:
#
#   . "$TEST_DIR/../tenant.sh"; at shop; unready acme; shows acme addOns.audit Ready=False/TargetNotFound

. "$ASSERTIONS"

# at NAMESPACE sets the namespace for later calls.
at() { NAMESPACE=$1; }

# tenant NAME JSONPATH prints a field of a Tenant.
tenant() { kubectl get tenants.platform.example.org "$1" -n "$NAMESPACE" -o "jsonpath=$2"; }

# is LABEL WANT GOT fails unless WANT equals GOT.
is() { test "$2" = "$3" || { echo "$1: want $2, got $3"; return 1; }; }

ready() { is "Tenant $1" "Ready=True Synced=True" "$(tenant "$1" 'Ready={.status.conditions[?(@.type=="Ready")].status} Synced={.status.conditions[?(@.type=="Synced")].status}')"; }
unready() { is "Tenant $1" "Ready=False Synced=True" "$(tenant "$1" 'Ready={.status.conditions[?(@.type=="Ready")].status} Synced={.status.conditions[?(@.type=="Synced")].status}')"; }

# shows NAME PART CONDITION=STATUS/REASON checks a Subscription condition in the
# Tenant's status.
shows() {
  type=${3%%=*}
  is "Tenant $1, $2" "$3" "$type=$(tenant "$1" "{.status.$2.conditions[?(@.type==\"$type\")].status}/{.status.$2.conditions[?(@.type==\"$type\")].reason}")"
}

# composed NAME WANT...: these Subscriptions belong to the Tenant, and no others.
composed() {
  object_name=$1
  shift
  is "Tenant $object_name is made of" "$*" "$(kubectl get subscriptions.finops.stakater.com -n "$NAMESPACE" -l "crossplane.io/composite=$object_name" -o 'jsonpath={.items[*].metadata.name}')"
}

# gone KIND NAME checks that the object does not exist.
gone() { is "$1 $2" "" "$(kubectl get "$1" "$2" -n "$NAMESPACE" --ignore-not-found -o name)"; }

SUBSCRIPTIONS=subscriptions.finops.stakater.com
TENANTS=tenants.platform.example.org

# order NAME FIELDS changes what a Tenant orders, such as "{addOns: {backup: true}}".
order() { kubectl patch "$TENANTS" "$1" -n "$NAMESPACE" --type=merge -p "spec: $2"; }

# settle advances to the next hour and runs the collectors.
settle() { "$HARNESS" next-hour; }
