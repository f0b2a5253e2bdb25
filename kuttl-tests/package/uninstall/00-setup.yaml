# Uninstalling the package deletes its CRDs and all their objects. Stored charges
# remain, and Subscriptions keep their finalizers until it is reinstalled.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/quickstart"
      kubectl apply -f 00-namespaces.yaml -f 10-provider.yaml -f 20-pricebook.yaml
      kubectl apply -f 30-offerings.yaml -f 40-subscriptions.yaml -f 50-costjobs.yaml
      kubectl wait --for=condition=Ready subscriptions.finops.stakater.com --all -A --timeout=240s
      "$HARNESS" next-hour
      "$HARNESS" next-hour
  - script: |
      [ "$("$PSQL" "$DSN" -Atc "SELECT count(*) FROM subscription_charges WHERE finalized")" -ge 2 ]
