# Upgrade the package with active Subscriptions. The schema is migrated first, to
# simulate an old pod that is still running during the upgrade.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/quickstart"
      kubectl apply -f 00-namespaces.yaml -f 10-provider.yaml -f 20-pricebook.yaml
      kubectl apply -f 30-offerings.yaml -f 40-subscriptions.yaml -f 50-costjobs.yaml
      kubectl wait --for=condition=Ready subscriptions.finops.stakater.com --all -A --timeout=240s
