# One composite resource deploys and bills a component, as in docs/catalog/bill-a-release.md.
# The fee is 0.25 for each started hour, and the clock starts at 08:20.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      guide 'Set up the platform'
      guide 'Add tenants'
      kubectl apply -n acme -f - <<END
      apiVersion: platform.example.org/v1
      kind: Portal
      metadata: {name: another}
      spec: {version: 2.3.0}
      END
