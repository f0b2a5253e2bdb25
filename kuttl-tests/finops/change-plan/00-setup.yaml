# Move a family with add-ons from 100 to 300 a month on April 16, with the output of
# change-plan. The controller is late for both dates. April must cost 200 plus the add-ons.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - given.yaml
