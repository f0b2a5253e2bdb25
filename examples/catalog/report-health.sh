#!/bin/sh
# Prints a TargetReport for the current cluster from Flux's Ready conditions. Run it at
# least every 5 minutes. INDEX is the Kustomization that "solarctl target bootstrap" names.
#
#   report-health.sh TARGET INDEX | kubectl --context hub -n TARGET_NAMESPACE apply -f -
set -eu
target=${1:?usage: report-health.sh TARGET INDEX} index=${2:?usage: report-health.sh TARGET INDEX}
get() { kubectl get kustomizations.kustomize.toolkit.fluxcd.io -n "${FLUX_NAMESPACE:-flux-system}" "$@"; }

# Read the revision first, so that the components below are at least that new.
revision=$(get "$index" -o 'jsonpath={.status.lastAppliedRevision}')
components=$(get -l "kustomize.toolkit.fluxcd.io/name=$index" \
  -o 'jsonpath={range .items[*]}{.metadata.generation},{.status.observedGeneration},{.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}')
healthy=$(echo "$components" | awk -F, 'NF && ($1 != $2 || $3 != "True") { bad = 1 } END { print (bad ? "false" : "true") }')

cat <<EOF
apiVersion: solar.opendefense.cloud/v1alpha1
kind: TargetReport
metadata: {name: "$target"}
spec:
  targetRef: {name: "$target"}
  appliedIndexDigest: "${revision#*@}"
  healthy: $healthy
  lastReportTime: "$(date -u +%Y-%m-%dT%H:%M:%SZ)"
EOF
