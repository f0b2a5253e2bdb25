# explain and verify accept the new uid and the original one.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/backup.sh"
      ready acme-web
      expect acme-web "Synced=True/"
      export POSTGRES_CONNECTION_STRING="$DSN"
      new=$(subscription acme-platform '{.metadata.uid}')
      original=$(subscription acme-platform '{.status.compatibilityRoot}')
      test "$new" != "$original"
      "$PROVIDER" verify
      equal verify "$("$PROVIDER" verify --subscription "$new")" "$("$PROVIDER" verify --subscription "$original")"
      "$PROVIDER" explain "$new" 2031-03-03 | grep "uid $original"
