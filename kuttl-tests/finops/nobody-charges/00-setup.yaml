# With --builtin-release-after and no charge collector, the controller charges and
# releases deleted Subscriptions. The amounts match a collector's, and other
# Subscriptions are not charged.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
