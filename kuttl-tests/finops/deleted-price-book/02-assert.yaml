# With no PriceBook left, OpenCost keeps the last pricing document.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pricebooks,finopsproviders -A -o yaml
  - type: command
    command: kubectl get events -A
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: test -z "$(kubectl get pricebooks -A -o name)"
  - script: kubectl get configmap finops-operator-custom-pricing-configs -n opencost -o jsonpath='{.data.default\.json}' | grep -q 'Pricebook from:'
