apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      kubectl apply -f "$EXAMPLES/meters/plan/costjob.yaml"
      kubectl patch custommeter syntax-error --type=merge -p '{"spec":{"prometheus":{"query":"sum by (namespace) (seats)"}}}'
      kubectl patch pricebook tariff -n finops-operator-system --type=json -p '[
        {"op": "remove", "path": "/spec/customRates/1/per"},
        {"op": "add", "path": "/spec/customRates/-", "value": {"meter": "licenses", "price": "0.02"}}]'
      kubectl patch subscriptions.finops.stakater.com team -n catalogue --type=merge -p '{"spec":{"usageSources":[{"namespace":"acme"}]}}'

      rejected 'unit is immutable' kubectl patch custommeter seats --type=merge -p '{"spec":{"unit":"Seats"}}'
      rejected 'kind of source is immutable' kubectl patch custommeter seats --type=merge -p '{"spec":{"prometheus":null,"declared":{}}}'
      rejected DependentOfferingsExist kubectl delete custommeter licenses --wait=false
