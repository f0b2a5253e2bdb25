apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      for consumer in platform-service:2.3.0 ingress:1.0.0 portal:1.0.0; do
        has $consumer Ready=True 'locks example.com/cert-manager:1.15.1;' 'revision=2;'
      done
      has cert-manager:1.15.0 'consumers=0;'
      contains "$(solarctl tree portal:1.0.0 -n "$NAMESPACE")" cert-manager 1.15.1
