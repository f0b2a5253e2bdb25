apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      kubectl patch providers.pkg.crossplane.io provider-finops --type=merge \
        -p '{"spec":{"package":"127.0.0.1:5000/provider-finops/provider-finops:v0.2.0"}}'
