# Both Releases are not ready during the charge run at 11:00, because their grant is gone.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant globex identity > "$LOGS/globex"
      kubectl get referencegrant/tenants -n catalog -o yaml > "$LOGS/grant.yaml"
      kubectl delete referencegrant/tenants -n catalog
      kubectl wait releases.solar --all -A --for=condition=Ready=false --timeout=4m
      "$HARNESS" next-hour
      kubectl create -f "$LOGS/grant.yaml"
