# Reapplying the manifests creates new Subscriptions.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/quickstart"
      for i in $(seq 1000); do kubectl apply -f 10-provider.yaml -f 30-offerings.yaml -f 40-subscriptions.yaml && exit 0; done
      exit 1
