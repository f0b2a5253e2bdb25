#!/bin/sh
# Regenerates the second part of examples/crossplane/install.yaml: the RBAC of the
# plain manifests, with the package's ServiceAccount added to every binding.
set -eu
cd "$(dirname "$0")/../.."
manifest=examples/crossplane/install.yaml

settings=$(sed '/^# The rest is generated/q' $manifest)
rbac=$(awk '
  FNR == 1 { print "---" }
  { print }
  /^subjects:$/ { print "  - kind: ServiceAccount\n    name: provider-finops\n    namespace: crossplane-system" }
' cluster/install/access/*.yaml package/rbac/*.yaml)
printf '%s\n' "$settings" "$rbac" > $manifest
