# The main billing flow: a tenant subscribes to two Offerings and is charged for
# four hours. It then deletes one Subscription, which the next run finalizes and
# releases.
#
# This test case advances the clock, so it needs "harness e2e".
# The clock starts at 2031-03-03T08:20:00Z.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
