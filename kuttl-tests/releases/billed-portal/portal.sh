# Functions for the Portals of examples/catalog-tenant. Each tenant has one, named portal.
. "$TEST_DIR/../releases.sh"
NAMESPACE=catalog

# guide HEADING runs the commands of a section of the guide.
guide() {
  commands=$(awk -v heading="## $1" '/^## / { here = ($0 == heading) } /^```$/ { on = 0 } here && on; /^```shell$/ { on = 1 }' \
    "$EXAMPLES/../docs/catalog/bill-a-release.md")
  test -n "$commands"
  (cd "$EXAMPLES/.." && sh -euc "$commands")
}

# tenant NAME FUNCTION ARGUMENT... calls a function in the tenant's namespace.
tenant() { (NAMESPACE=$1 && shift && "$@"); }

# subscribed ASSERTION ARGUMENT... applies one of $ASSERTIONS to the Portal's Subscription.
subscribed() {
  assertion=$1
  shift
  "$assertion" "$(get portals/portal '{.status.subscription.name}')" "$@"
}

# identity prints what must not change while a tenant is billed.
identity() {
  get release/portal '{.metadata.uid} '
  subscribed subscription '{.metadata.uid} {.status.activatedAt}'
}

# bills TENANT,AMOUNT... checks the month's bills in euros.
bills() { equal "$*" "$(kubectl finops bill --database --by tenant -o csv | tr -d '\r' | awk -F, 'NR > 1 { print $1 "," $NF }' | words)"; }
