# The example's MonthClose CostJob waits for March's charges, closes the month, and
# delivers it to SeaweedFS and Mailpit. The bucket's Secret is missing at first.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - ../../../examples/quickstart/10-provider.yaml
  - ../../../examples/quickstart/20-pricebook.yaml
  - ../../../examples/quickstart/50-costjobs.yaml
  - given.yaml
