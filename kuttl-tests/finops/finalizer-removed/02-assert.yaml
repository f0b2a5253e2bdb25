apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eux
      kubectl get events -n acme -o name --field-selector involvedObject.name=forced,reason=FinalizerRemoved | grep -q .
      kubectl get events -n acme -o name --field-selector involvedObject.name=paused,reason=SubscriptionVanished | grep -q .
      kubectl describe costjob charges-hourly -n finops-operator-system | grep -q SubscriptionVanished
