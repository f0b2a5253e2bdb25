# A Subscription created before its parent reports the missing parent and
# activates once it exists.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - ../../../examples/quickstart/20-pricebook.yaml
  - ../../../examples/quickstart/30-offerings.yaml
  - child.yaml
