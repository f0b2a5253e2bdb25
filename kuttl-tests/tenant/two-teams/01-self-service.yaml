apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      kubectl --as=blog apply -f "$TEST_DIR/blog.yaml"
      kubectl --as=shop patch $TENANTS acme -n shop --type=json \
        -p '[{"op": "add", "path": "/spec/workloads/-", "value": {"namespace": "shop", "name": "search"}}]'
