# Subscriptions whose finalizer is removed by hand are charged like a twin that is
# deleted normally. This test case moves the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
  - more.yaml
