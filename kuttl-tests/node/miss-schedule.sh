# Usage: sh miss-schedule.sh COSTJOB...
# Backdates the CronJob of each new CostJob, so that the CronJob controller starts a run
# without waiting for the next minute.
set -eu
missed=$(date -u -d '2 minutes ago' +%Y-%m-%dT%H:%M:00Z)
for name in "$@"; do
  kubectl wait --for=create "cronjob/$name-cronjob" -n finops-operator-system --timeout=240s
  # The test operation fails if a run has already started.
  kubectl patch "cronjob/$name-cronjob" -n finops-operator-system --subresource=status --type=json --patch='[
    {"op": "test", "path": "/status", "value": {}},
    {"op": "add", "path": "/status/lastScheduleTime", "value": "'"$missed"'"}]' || true
done
