apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant globex awaiting_release "$(cat "$LOGS/cancelled")"
      tenant globex subscribed ready
      tenant globex shows release/portal Ready=True
      runs edge-1 cert-manager/cert-manager:1.15.1 globex/common-config globex/platform-service:2.4.0 globex/postgresql:16.4.0
