# acme is billed through a blocked upgrade: its first hour ends at 09:20. globex is not billed.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant acme identity > "$LOGS/acme"
      kubectl delete portals/another -n acme
      guide Upgrade
      kubectl wait release/portal -n acme --for=condition=Ready=false --timeout=4m
      "$HARNESS" next-hour
      "$HARNESS" next-hour
