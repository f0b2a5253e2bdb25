# Changing a label, the currency or the document's formatting causes no restart.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      restarted_at() { kubectl get deployment opencost -n opencost -o jsonpath='{.spec.template.metadata.annotations.finops\.stakater\.com/restartedAt}'; }
      before=$(restarted_at)
      kubectl label pricebook tariff -n prices season=spring
      kubectl patch pricebook tariff -n prices --type=merge -p '{"spec":{"currency":"USD"}}'
      compact=$(kubectl get configmap finops-operator-custom-pricing-configs -n opencost -o jsonpath='{.data.default\.json}' | tr -d '\n' | sed 's/"/\\"/g')
      kubectl patch configmap finops-operator-custom-pricing-configs -n opencost --type=merge -p "{\"data\":{\"default.json\":\"$compact\"}}"
      generation=$(kubectl get pricebook tariff -n prices -o jsonpath='{.metadata.generation}')
      kubectl wait pricebook tariff -n prices --for=jsonpath='{.status.observedGeneration}'="$generation" --timeout=240s
      test "$(restarted_at)" = "$before"
