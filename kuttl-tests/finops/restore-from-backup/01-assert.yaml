# The missing parent does not deactivate the child.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      active_not_ready acme-web RestoreIncomplete
      kubectl get events -n acme --field-selector reason=Restored,involvedObject.name=acme-web | grep 'billing continues'
