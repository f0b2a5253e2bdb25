# Creation timestamps have one-second resolution. Ties are broken by namespace,
# then name.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl create namespace tie-a
      kubectl create namespace tie-b
      for try in 1 2 3 4 5 6 7 8; do
        for book in tie-b/a tie-a/z tie-a/m; do
          printf -- '---\napiVersion: finops.stakater.com/v1alpha1\nkind: PriceBook\nmetadata: {namespace: %s, name: %s, annotations: {finops.stakater.com/active: "true"}}\nspec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "1"}}\n' "${book%/*}" "${book#*/}"
        done | kubectl create -f -
        test "$(kubectl get pricebooks -A -o jsonpath='{range .items[*]}{.metadata.creationTimestamp}{"\n"}{end}' | sort -u | wc -l)" = 1 && exit 0
        kubectl delete pricebooks --all -A
      done
      echo "cannot create three books within a second"
      exit 1
