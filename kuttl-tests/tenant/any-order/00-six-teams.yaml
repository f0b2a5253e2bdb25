# Delete Tenant, namespace and package in different orders. After reinstallation
# no object is stuck and no charge is lost. package/leave covers deleting the
# package last; tenant/deletions covers keeping it.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../prepare.sh"
      for team in one two three four five six; do
        kubectl create namespace "$team"
        printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"%s"},"spec":{"team":"%s","plan":"standard","addOns":{"backup":true}}}' "$team" "$team" | kubectl apply -f -
      done
      for team in one two three four five six; do
        kubectl wait tenants.platform.example.org/acme -n "$team" --for=condition=Ready --timeout=120s
      done
    timeout: 300
