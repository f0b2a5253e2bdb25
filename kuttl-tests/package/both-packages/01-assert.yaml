apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      objects=$(kubectl get crds,validatingwebhookconfigurations,clusterroles -o name)
      if echo "$objects" | grep solar; then exit 1; fi
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=5s
