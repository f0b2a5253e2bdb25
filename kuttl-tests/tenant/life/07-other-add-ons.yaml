apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      subscription acme-standard '{.metadata.uid}' > "$LOGS/standard.uid"
      subscription acme-standard-backup '{.metadata.uid}' > "$LOGS/standard-backup.uid"
      patch_tenant acme "{addOns: {audit: false, web: true}}"
    timeout: 60
