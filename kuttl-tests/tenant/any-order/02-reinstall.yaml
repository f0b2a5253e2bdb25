apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      kubectl apply -f - <<Y
      apiVersion: pkg.crossplane.io/v1
      kind: Provider
      metadata: {name: provider-finops}
      spec: {package: "127.0.0.1:5000/provider-finops/provider-finops:v0.1.0"}
      Y
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=120s
      for kind in costjobs pricebooks; do
        kubectl wait --for=create crd/$kind.finops.stakater.com --timeout=120s
        kubectl wait --for=condition=Established crd/$kind.finops.stakater.com --timeout=120s
      done
      cd "$TEST_DIR/../../../examples/quickstart"
      kubectl apply -f 20-pricebook.yaml -f 50-costjobs.yaml
      kubectl wait --for=jsonpath='{.status.deactivatedAt}' $SUBSCRIPTIONS --all -A --timeout=120s
      next_hour
      # Tenant five recreates its Subscriptions. They block the deletion of any
      # terminating Offerings until that Tenant is deleted.
      use_namespace five
      for name in acme-standard acme-standard-backup; do
        until current=$(subscription $name '{.metadata.uid}' 2>/dev/null) && [ -n "$current" ] && ! grep -q "$current" "$LOGS/uids"; do :; done
        kubectl wait --for=jsonpath='{.status.ready}' $SUBSCRIPTIONS/$name -n five --timeout=120s
      done
      kubectl delete $TENANTS acme -n five --timeout=120s
      for name in acme-standard acme-standard-backup; do # Each is deactivated, or removed if it never activated.
        until current=$(subscription $name '{.metadata.uid} {.status.deactivatedAt}' 2>&1) && [ "${current#* }" != "" ] || [ "${current%NotFound*}" != "$current" ]; do :; done
      done
      next_hour
      # Reapply the Offerings once the CRDs are recreated.
      for team in one two three four six; do
        kubectl wait --for=delete "namespace/$team" --timeout=120s
      done
      for kind in offerings subscriptions; do
        until [ -z "$(kubectl get crd $kind.finops.stakater.com --ignore-not-found -o 'jsonpath={.metadata.deletionTimestamp}')" ]; do :; done
        kubectl wait --for=create crd/$kind.finops.stakater.com --timeout=120s
        kubectl wait --for=condition=Established crd/$kind.finops.stakater.com --timeout=120s
      done
      for i in $(seq 1000); do ! kubectl apply -f 10-provider.yaml -f 30-offerings.yaml -f ../tenant/catalogue.yaml || break; done
      printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"five"},"spec":{"team":"five","plan":"standard","addOns":{"backup":true}}}' | kubectl apply -f -
    timeout: 900
