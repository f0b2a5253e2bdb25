# The webhooks reject the 101st meter. Without them, the controllers enforce the same rules.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      "$HARNESS" prometheus up
      "$HARNESS" controller
      declared() {
        for n in "$@"; do
          echo "{apiVersion: finops.stakater.com/v1alpha1, kind: CustomMeter, metadata: {name: zone-$n}, spec: {unit: Hours, declared: {}}}" | sed 's/^/---\n/'
        done | kubectl create -f - -o name
      }
      declared $(seq 10 99) >/dev/null
      rejected TooManyMeters declared extra

      kubectl delete validatingwebhookconfiguration finops-operator-validating-webhook-configuration
      until declared extra; do sleep 0.2; done
      until kubectl apply -f descending-tiers.yaml; do sleep 0.2; done
      until kubectl delete custommeter licenses --wait=false; do sleep 0.2; done
