# Bill one workload by fee, by usage and by both. The rate doubles midway, and two
# CostJobs charge the last hour concurrently. Each hour uses the rate that was
# active when it was measured.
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
