apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      equal "$(cat "$LOGS/acme")" "$(tenant acme identity)"
      tenant globex subscribed expect Active=True/ activatedAt=2031-03-03T10:3
      runs edge-1 acme/common-config acme/platform-service:2.4.0 acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.1 \
        globex/common-config globex/platform-service:2.4.0 globex/postgresql:16.4.0
