apiVersion: meta.pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-for-tests
  annotations:
    meta.crossplane.io/description: Metadata for a composition function that a test cluster runs as a local process.
    meta.crossplane.io/license: Apache-2.0
spec:
  capabilities:
    - composition
