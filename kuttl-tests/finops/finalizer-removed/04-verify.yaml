# Recomputing the final charges gives the stored amounts.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      POSTGRES_CONNECTION_STRING="$DSN" "$PROVIDER" verify | grep -q ': 0 differences$'
