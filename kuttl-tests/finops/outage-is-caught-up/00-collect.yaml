# The CostJob reports an OpenCost timeout, and the next successful run backfills
# the missed hours. Sharded queries then store the same rows as unsharded ones.
#
# This test case advances the clock, so it needs "harness e2e".
# The clock starts at 2031-03-03T08:20:00Z.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
