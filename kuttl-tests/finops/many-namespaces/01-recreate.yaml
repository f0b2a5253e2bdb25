# Ten Subscriptions are deleted, one namespace is deleted and one is new.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      for n in $(seq 10); do kubectl delete subscriptions.finops.stakater.com paid -n team-$n --wait=false; done
      kubectl delete namespace team-200 --wait=false
      kubectl create namespace shop
      kubectl label namespace shop tier=paid
