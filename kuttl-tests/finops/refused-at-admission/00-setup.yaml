# Admission rejects changes to immutable fields, self-references, requirement
# cycles and the deletion of an Offering in use.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - ../../../examples/quickstart/20-pricebook.yaml
  - ../../../examples/quickstart/30-offerings.yaml
  - ../../../examples/quickstart/40-subscriptions.yaml
