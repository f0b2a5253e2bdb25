# A child waits for its parent and is deactivated with it. A pending child can
# activate under a recreated parent. A parent cycle blocks activation and is
# reported.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - given.yaml
