# The newer annotated PriceBook wins, so the creation timestamps must differ.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      until [ "$(date +%s)" -gt "$(date -d "$(kubectl get pricebook year-2030 -n prices -o jsonpath='{.metadata.creationTimestamp}')" +%s)" ]; do sleep 0.2; done
      kubectl create -f - <<EOF
      apiVersion: finops.stakater.com/v1alpha1
      kind: PriceBook
      metadata:
        name: year-2031
        namespace: prices
        annotations: {finops.stakater.com/active: "true"}
      spec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "0.031"}}
      EOF
