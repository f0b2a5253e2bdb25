apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      for name in acme globex; do
        tenant $name shows release/portal Ready=True
        tenant $name subscribed ready
        equal "$(cat "$LOGS/$name")" "$(tenant $name identity)"
      done
      bills acme,0.500000
