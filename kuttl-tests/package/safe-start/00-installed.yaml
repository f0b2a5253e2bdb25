# The package is healthy before any of its CRDs exist. Each controller starts
# independently when its kinds are activated.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl apply -f - <<Y
      apiVersion: pkg.crossplane.io/v1
      kind: Provider
      metadata: {name: provider-finops}
      spec: {package: "127.0.0.1:5000/provider-finops/provider-finops:v0.1.0"}
      Y
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=240s
