# Crossplane deletes the old plan of one team, and the garbage collector that of the
# other.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      kubectl --as=shop patch $TENANTS acme -n shop --type=merge -p 'spec: {plan: business}'
      kubectl --as=blog delete $TENANTS beta -n blog --wait=false
