# Annotate the inactive PriceBook, then delete it. The other becomes active again.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      inactive=$(kubectl get pricebooks -n prices -o jsonpath='{.items[?(@.status.active==false)].metadata.name}')
      kubectl annotate pricebook "$inactive" -n prices finops.stakater.com/active=true
      kubectl wait pricebook "$inactive" -n prices --for=jsonpath='{.status.active}'=true --timeout=240s
      kubectl delete pricebook "$inactive" -n prices
      last=$(kubectl get pricebooks -n prices -o jsonpath='{.items[*].metadata.name}')
      kubectl wait pricebook "$last" -n prices --for=jsonpath='{.status.active}'=true --timeout=240s
      kubectl wait pricebook "$last" -n prices --for=jsonpath='{.status.activePricing.description}'="Pricebook from: $last" --timeout=240s
      kubectl delete pricebook "$last" -n prices
