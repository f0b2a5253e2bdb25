# Functions of the releases suite, in addition to those of the catalog suite. A Target
# stands for a cluster, and its index is the OCI artifact that Flux would apply there.
. "$ASSERTIONS"
. "$TEST_DIR/../../catalog/catalog.sh"

# manifests ID prints a resource with one ConfigMap, for $RESOURCES.
manifests() {
  echo "{name: manifests, type: kubernetesManifest, input: {type: utf8, text: '{apiVersion: v1, kind: ConfigMap, metadata: {name: ${1%:*}}, data: {version: ${1#*:}}}'}}"
}

# deliver ID [DEPENDENCY...] is push for a version with manifests.
deliver() { (RESOURCES=$(manifests "$1") && push "$@"); }

# apply KIND NAME SPEC [LABELS] creates or updates an object.
apply() {
  kubectl apply --server-side --validate=false -n "$NAMESPACE" -f - <<EOF
apiVersion: solar.opendefense.cloud/v1alpha1
kind: $1
metadata: {name: $2, labels: {${4:-}}}
spec: {$3}
EOF
}

# target NAME [LABELS] creates a Target that publishes to the test case's registry.
target() { apply Target "$1" 'renderRegistryRef: {name: local}' "${2:-}"; }

# release NAME ID [FIELDS] creates or updates a Release.
release() { apply Release "$1" "componentVersionRef: {name: $(basename "$(object "$2")")}, ${3:-}"; }

# deploy NAME ID [FIELDS] also binds the Release to the Target edge.
deploy() {
  release "$@"
  apply ReleaseBinding "$1" "releaseRef: {name: $1}, targetRef: {name: edge}"
}

# get RESOURCE JSONPATH prints fields of one or all objects.
get() { kubectl get "$1" -n "$NAMESPACE" -o "jsonpath=$2"; }

# shows RESOURCE PART... checks a summary of an object's status. It has each condition as
# "TYPE=STATUS/REASON MESSAGE;", each wave of a Profile as "wave NAME=STATE;", and for a
# Release "TARGET=PHASE;" and "blocked by COMPONENT for CONSUMER: REASON;".
shows() {
  summary=$(get "$1" '{range .status.conditions[*]}{.type}={.status}/{.reason} {.message};{"\n"}{end}
{range .status.waves[*]}wave {.name}={.state};{end}
{range .status.targets[*]}{.target}={.phase};{end}
{range .status.targets[*].blocking[*]}blocked by {.component} for {.requiredBy}: {.reason};{end}')
  shift
  contains "$summary" "$@"
}

# equal WANT GOT fails unless both are the same.
equal() { test "$1" = "$2" || { printf 'want: %s\ngot:  %s\n' "$1" "$2"; return 1; }; }

# words joins the lines of its input, sorted.
words() { LC_ALL=C sort | xargs; }

# tasks prints the component and version of each RenderTask.
tasks() { get rendertasks '{range .items[*]}{.spec.input.component}:{.spec.input.version}{"\n"}{end}' | sed 's|example.com/||' | words; }

# fetch PATH prints a manifest or blob of the registry.
fetch() { "$HARNESS" get --header=Accept:application/vnd.oci.image.manifest.v1+json "http://$REGISTRY/v2/$1" | tail -n +2; }

# pull REPOSITORY REFERENCE unpacks a Flux artifact and prints its directory.
pull() {
  layer=$(fetch "$1/manifests/$2" | sed 's/.*"layers".*"digest": *"\([^"]*\)".*/\1/')
  directory=$(mktemp -d "$LOGS/artifact.XXXXXX")
  fetch "$1/blobs/$layer" | tar -xzf - -C "$directory" && echo "$directory"
}

# pull_index TARGET is pull for the index that the cluster follows.
pull_index() { pull "solar/$NAMESPACE/$1/index" current; }

# pull_node FILE is pull for the artifact that a file of an index pins.
pull_node() { pull "$(sed -n "s|.*url: oci://$REGISTRY/||p" "$1")" "$(sed -n 's/.* digest: //p' "$1")"; }

# runs TARGET NAMESPACE/NAME[:VERSION]... checks what Flux would install, in sorted order. It
# follows the index to each artifact. VERSION is the field version in the artifact, if any.
runs() {
  index=$(pull_index "$1")
  shift
  installations=
  for node in "$index"/nodes/*; do
    test -f "$node" || continue
    files=$(pull_node "$node")
    name=$(sed -n 's|.*url: .*/||p' "$node")
    version=$(cat "$files"/* | sed -n 's/.*version: [\\"]*\([0-9.]*\).*/\1/p')
    installations="$installations $(sed -n 's/.*targetNamespace: //p' "$node")/$name${version:+:$version}"
  done
  equal "$*" "$(printf '%s\n' $installations | words)"
}

# fleet GATE releases app to the Targets first and second, in that order of waves.
fleet() {
  deliver lib:1.0.0
  deliver app:1.0.0 lib:^1.0.0
  scan first
  target first 'wave: canary'
  target second 'wave: production'
  release app app:1.0.0 'targetNamespace: shop'
  apply Profile app "releaseRef: {name: app}, healthGate: {$1}, waves: [
    {name: canary, targetSelector: {matchLabels: {wave: canary}}},
    {name: production, targetSelector: {matchLabels: {wave: production}}}]"
}

# fleet_runs FIRST SECOND checks the version of lib on both Targets of fleet.
fleet_runs() {
  runs first shop/app:1.0.0 "shop/lib:$1"
  runs second shop/app:1.0.0 "shop/lib:$2"
}

# report TARGET HEALTHY reports that the cluster has applied its current index.
report() {
  apply TargetReport "$1" "targetRef: {name: $1}, healthy: $2,
    appliedIndexDigest: '$(get "target/$1" '{.status.index.digest}')', lastReportTime: '$(date -u +%Y-%m-%dT%H:%M:%SZ)'"
}
