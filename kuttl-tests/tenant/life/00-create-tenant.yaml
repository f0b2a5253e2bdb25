# A Tenant is created, orders add-ons and changes its plan. Its charges and status
# follow each change.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../prepare.sh"
      kubectl apply -f tenant/tenant.yaml
    timeout: 180
