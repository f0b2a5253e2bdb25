# An Offering cannot be deleted while another Offering or an unreleased
# Subscription refers to it. Afterwards it can be deleted, alone or with its
# namespace.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
  - more-offerings.yaml
