# Upgrade the package during a collector run, with the schema already migrated. A
# trigger blocks the collector at its first row until the new controller is up.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      cd "$TEST_DIR/../../../examples/crossplane"
      sql() { "$PSQL" "$DSN" -XAtqv ON_ERROR_STOP=1 "$@"; }
      next=${PACKAGE%:*}:v0.2.0
      kubectl get subscriptions.finops.stakater.com -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort > "$LOGS/before"
      previous=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}')
      echo "$previous" > "$LOGS/revision"

      sql <<S
      UPDATE finops_schema_migrations SET version = version + 1;
      ALTER TABLE provider_allocations ADD COLUMN next_release text;
      ALTER TABLE subscription_charges ADD COLUMN next_release text;
      ALTER TABLE subscription_watermarks ADD COLUMN next_release text;
      ALTER TABLE subscriptions ADD COLUMN next_release text;
      ALTER TABLE offerings ADD COLUMN next_release text;
      ALTER TABLE pricebooks ADD COLUMN next_release text;
      CREATE FUNCTION wait_here() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS 'BEGIN PERFORM pg_advisory_xact_lock(708); RETURN NEW; END';
      CREATE TRIGGER wait_here BEFORE INSERT ON provider_allocations FOR EACH ROW EXECUTE FUNCTION wait_here();
      S
      mkfifo "$LOGS/holder"
      sql < "$LOGS/holder" > "$LOGS/held" & # Closing its input ends the session and frees the lock.
      exec 3> "$LOGS/holder"
      echo "SELECT 'held' FROM pg_advisory_lock(708);" >&3
      until grep -q held "$LOGS/held"; do sleep 0.2; done

      "$HARNESS" costjob finops-operator-system/allocations-hourly "$(date -u -d '1 hour ago' +%Y-%m-%dT%H:00:00Z)" > "$LOGS/old-run" 2>&1 3>&- &
      run=$!
      until [ "$(sql -c "SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND objid = 708 AND NOT granted")" = t ]; do
        kill -0 $run || { cat "$LOGS/old-run"; exit 1; }
        sleep 0.2
      done
      running() { kubectl get pods -n finops-operator-system --field-selector=status.phase=Running -o 'jsonpath={.items[*].spec.containers[0].image}'; }
      # The kubelet reports a pod's phase late: the collector can reach the database
      # while it is still Pending.
      until running | grep -qF "$PACKAGE"; do
        kill -0 $run || { cat "$LOGS/old-run"; exit 1; }
        sleep 0.2
      done

      # The new revision is the same binary, so reset the schema version. The added
      # columns remain.
      sql -c "UPDATE finops_schema_migrations SET version = version - 1"
      sed -e "s#registry.example.org/.*:v0.1.0#$next#" runtime.yaml provider.yaml | sed 's/^apiVersion: pkg/---\n&/' | kubectl apply -f -
      until current=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}'); [ "$current" != "$previous" ]; do sleep 0.2; done
      kubectl wait --for=create "deployment/$current" -n crossplane-system --timeout=120s
      kubectl rollout status "deployment/$current" -n crossplane-system --timeout=180s
      kubectl wait --for=condition=Healthy providers.pkg.crossplane.io/provider-finops --timeout=120s
      kubectl wait --for=jsonpath='{.spec.jobTemplate.spec.template.spec.containers[0].image}'="$next" cronjobs/allocations-hourly-cronjob -n finops-operator-system --timeout=120s

      # The old collector is still running and completes.
      running | grep -qF "$PACKAGE" || { echo "no collector of $PACKAGE is running"; exit 1; }
      echo "SELECT pg_advisory_unlock(708); DROP TRIGGER wait_here ON provider_allocations;" >&3 # Blocks until the run commits.
      exec 3>&-
      wait $run || { cat "$LOGS/old-run"; exit 1; }
      wait
      # The next run uses the new image.
      "$HARNESS" costjob finops-operator-system/charges-hourly
    timeout: 600
