# The new revision is the same binary, so reset the schema version. The added
# columns remain.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      "$PSQL" "$DSN" -qv ON_ERROR_STOP=1 -c "UPDATE finops_schema_migrations SET version = version - 1"
      kubectl get subscriptions.finops.stakater.com -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort > "$LOGS/before"
      kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}' > "$LOGS/revision"
      kubectl patch providers.pkg.crossplane.io provider-finops --type=merge \
        -p '{"spec":{"package":"127.0.0.1:5000/provider-finops/provider-finops:v0.2.0"}}'
      until [ "$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}')" != "$(cat "$LOGS/revision")" ]; do sleep 0.2; done
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=240s
