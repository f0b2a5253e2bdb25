# Close a month with kubectl finops. A daily fee of 1.00 was entered as 10.00. The
# close, also that of a CostJob, is refused until March is charged; then the price is
# corrected, a credit is booked, and the statement is issued and exported.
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
