# A recreated Portal is billed at once, while its previous Subscription is not yet settled.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant globex get portals/portal '{.status.subscription.name}' > "$LOGS/cancelled"
      kubectl delete portals/portal -n globex
      kubectl apply -n globex -f - <<END
      apiVersion: platform.example.org/v1
      kind: Portal
      metadata: {name: portal}
      spec: {version: 2.4.0}
      END
