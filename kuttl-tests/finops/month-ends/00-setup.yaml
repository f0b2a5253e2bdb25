# Bill across a month boundary. Two tenants subscribe in March: one monthly, one
# hourly with usage. Monthly costs reset in April. One cancels on April 1 and the
# other in mid-April. Finally, all charges are verified against stored data.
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
