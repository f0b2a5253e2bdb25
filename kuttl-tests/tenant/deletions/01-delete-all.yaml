apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl get subscriptions.finops.stakater.com -n four -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}' > "$LOGS/old"
      kubectl delete tenants.platform.example.org acme -n four
      kubectl wait --for=jsonpath='{.metadata.deletionTimestamp}' subscriptions.finops.stakater.com --all -n four --timeout=90s
      printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"four"},"spec":{"team":"four","plan":"standard","addOns":{"backup":true}}}' | kubectl apply -f -
      # The garbage collector has now discovered the Subscription CRD. Before that,
      # foreground deletion would not wait for Subscriptions.
      kubectl delete tenants.platform.example.org acme -n one --wait=false
      kubectl delete tenants.platform.example.org acme -n two --cascade=foreground --wait=false
      kubectl delete namespace three --wait=false
    timeout: 120
