# The provider package, configured by runtime.yaml.
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-finops
spec:
  package: registry.example.org/provider-finops/provider-finops:v0.1.0
  runtimeConfigRef:
    name: provider-finops
