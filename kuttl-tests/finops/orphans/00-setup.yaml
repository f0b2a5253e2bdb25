# The Orphan policy, on a Subscription or its Offering, keeps a child active
# without its parent. Its required Offerings must still be covered.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - given.yaml
