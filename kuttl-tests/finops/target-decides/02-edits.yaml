# Complete one reference and make the other a self-reference. Admission allows
# updates, so the gate reports the error while billing continues.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - database.yaml
commands:
  - script: |
      set -eu
      kubectl patch subscriptions.finops.stakater.com incomplete -n acme --type=merge -p '{"spec":{"lifecycle":{"targetRef":{"namespace":"acme"}}}}'
      kubectl patch subscriptions.finops.stakater.com db -n acme --type=merge -p '{"spec":{"lifecycle":{"targetRef":{"apiVersion":"finops.stakater.com/v1alpha1","kind":"Subscription"}}}}'
