# The example service has manifests, and depends on a Helm chart with a values template.
# Both need common-config. The chart is also released on its own, with values.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      solarctl package push "$EXAMPLES/catalog/base" --registry "http://$REGISTRY"
      scan first
      target edge
      deploy portal platform-service:2.3.0 'targetNamespace: acme'
      kubectl wait release/portal --for=condition=Ready -n "$NAMESPACE" --timeout=4m

      # The registry's log shows that dependencies were pushed first, and each only once.
      pushed=$(sed -n "s|.*\"PUT /v2/solar/$NAMESPACE/edge/example.com/\([^/]*\)/manifests/.*|\1|p" "$LOGS/docker-registry.log")
      equal 'common-config postgresql platform-service' "$(echo "$pushed" | grep -v cert-manager | xargs)"
      equal 'cert-manager platform-service' "$(echo "$pushed" | grep -e cert-manager -e platform-service | xargs)"

      deploy db postgresql:16.4.0 'targetNamespace: globex, values: {replicas: 3}'
