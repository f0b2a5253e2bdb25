# Helpers that act as a tenant. A tenant's user and namespace have the same name.
. "$ASSERTIONS"
SUBSCRIPTIONS=subscriptions.finops.stakater.com

# as_tenant TENANT ARG... runs kubectl.
as_tenant() {
  tenant=$1
  shift
  kubectl --as="$tenant" -n "$tenant" "$@"
}

# subscribe TENANT OFFERING FIELDS [FLAG] creates a Subscription named after its
# Offering, with additional spec fields.
subscribe() {
  as_tenant "$1" create ${4:-} -f - <<EOF
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: $2}
spec: {offeringRef: {name: $2, namespace: catalogue}, $3}
EOF
}

# try_patch TENANT NAME PATCH submits a merge patch as a dry run.
try_patch() { as_tenant "$1" patch $SUBSCRIPTIONS "$2" --dry-run=server --type=merge -p "$3"; }
