apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      # Crossplane reverts edits to composed fields.
      kubectl patch $SUBSCRIPTIONS acme-standard -n shop --type=merge -p '{"spec":{"usageSources":[{"namespace":"free-of-charge"}]},"metadata":{"labels":{"platform.example.org/team":"others"}}}'
      kubectl patch $SUBSCRIPTIONS acme-standard-audit -n shop --type=merge -p '{"spec":{"usageSources":[{"namespace":"shop"}]}}'
      # The Composition cannot be overridden.
      kubectl patch $TENANTS acme -n shop --type=merge -p '{"spec":{"crossplane":{"compositionRef":{"name":"another"}}}}'
      # Deleting a composed Subscription deactivates it.
      subscription acme-standard-backup '{.metadata.uid}' > "$LOGS/backup.uid"
      kubectl delete $SUBSCRIPTIONS acme-standard-backup -n shop --wait=false
    timeout: 60
