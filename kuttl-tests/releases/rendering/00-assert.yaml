apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/db Ready=True
      runs edge acme/common-config acme/platform-service acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.0 \
        globex/common-config globex/postgresql:16.4.0
      equal 'cert-manager:1.15.0 common-config:1.0.3 platform-service:2.3.0 postgresql:16.4.0 postgresql:16.4.0' "$(tasks)"
