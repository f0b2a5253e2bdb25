# Two tenants read their bills through the aggregated API: alice in acme, and bob in
# globex. bob's Subscription is a child of alice's, which must not reveal it to her.
#
# The clock starts at 2031-03-03T08:20:00Z.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
  - globex.yaml
commands:
  - script: |
      set -eu
      . ./tenants.sh
      onboard acme alice
      onboard globex bob
