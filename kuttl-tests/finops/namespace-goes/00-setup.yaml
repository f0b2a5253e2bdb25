# A deleted namespace stays Terminating until its Subscriptions are released.
# Their charges remain in the database.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
