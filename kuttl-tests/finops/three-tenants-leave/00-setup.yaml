# Delete three Subscriptions mid-month. One waits for minPeriods of 4 at no extra
# charge. The monthly one is charged in advance and released immediately. The
# metered one waits for its last hour to be collected.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - ../../../examples/quickstart/10-provider.yaml
  - ../../../examples/quickstart/20-pricebook.yaml
  - ../../../examples/quickstart/50-costjobs.yaml
  - given.yaml
