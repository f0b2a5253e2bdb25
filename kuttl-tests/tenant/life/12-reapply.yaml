apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      # Include the earlier changes in the manifest, as a GitOps user would.
      cp -r "$TEST_DIR/../../../examples" "$LOGS/git"
      cd "$LOGS/git"
      sed -i 's/^  plan: standard$/  plan: business\n  addOns: {backup: true}/' tenant/tenant.yaml
      kubectl apply --server-side --force-conflicts -f tenant/tenant.yaml
      # Reapplying shows no drift, because controllers do not modify user-owned fields.
      kubectl apply --server-side -f quickstart -f tenant
      . "$TEST_DIR/../tenant.sh"
      kubectl wait --for=condition=Ready $SUBSCRIPTIONS --all -n acme --timeout=30s
      kubectl wait --for=condition=Ready costjobs.finops.stakater.com --all -A --timeout=30s
      kubectl diff --server-side -f quickstart -f tenant
      versions() { kubectl get -f quickstart -f tenant -o 'jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.generation}{"\n"}{end}'; }
      versions > "$LOGS/before"
      kubectl apply --server-side -f quickstart -f tenant
      versions | diff "$LOGS/before" -
    timeout: 120
