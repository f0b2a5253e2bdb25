# A Subscription waits for its Offering, first to exist and then to be ready,
# and activates by itself.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - given.yaml
