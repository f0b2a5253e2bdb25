# Functions of the catalog suite. They use $NAMESPACE and the test case's own OCI registry,
# $REGISTRY. An ID such as app:1.0.0 names a version of the component example.com/app.
set -eu

# push ID [DEPENDENCY...] publishes a version. A dependency is a name and a range, such
# as lib:^1.0.0, or cluster/operator:~1.2.0 for a cluster-wide one. $RESOURCES, if set,
# has the entries of the version's resources in YAML flow style.
push() {
  id=$1
  shift
  {
    echo "components:"
    echo "- name: example.com/${id%:*}"
    echo "  version: ${id#*:}"
    echo "  provider: {name: example.com}"
    printf '  resources: [%s]\n' "${RESOURCES:-}"
    echo "  componentReferences:"
    for argument in "$@"; do
      dependency=${argument#cluster/}
      echo "  - name: ${dependency%:*}"
      echo "    componentName: example.com/${dependency%:*}"
      echo "    version: ${dependency#*:?}"
      echo "    labels:"
      echo "    - {name: ocm.software/solar/version-constraint, value: '${dependency#*:}', signing: true}"
      test "$dependency" = "$argument" || echo "    - {name: ocm.software/solar/cluster-wide, value: true, signing: true}"
    done
  } | solarctl package push - --registry "http://$REGISTRY"
}

# request URL ARGUMENT... uses kubectl as an HTTP client, without the cluster's credentials.
request() { kubectl --kubeconfig=/dev/null --server "$@"; }

# unpublish ID deletes a version from the registry.
unpublish() {
  request "http://$REGISTRY" delete --raw "/v2/component-descriptors/example.com/${1%:*}/manifests/$(field "$1" '{.spec.manifestDigest}')"
}

# scan NAME runs one scan and waits for it. NAME must differ from that of the last scan.
scan() {
  kubectl apply --server-side --validate=false -n "$NAMESPACE" -f - <<EOF
apiVersion: solar.opendefense.cloud/v1alpha1
kind: Registry
metadata:
  name: local
  annotations: {solar.opendefense.cloud/scan-now: "$1"}
spec: {hostname: "$REGISTRY", plainHTTP: true, flavor: generic, webhookPath: "$NAMESPACE"}
EOF
  kubectl wait registry/local -n "$NAMESPACE" --for="jsonpath={.status.lastHandledScanNow}=$1" --timeout=4m
}

# notify ID reports a push to the webhook receiver.
notify() {
  request "$DISCOVERY_WEBHOOK" create --raw "/webhook/$NAMESPACE" -f - <<EOF
{"type": "image.created", "data": {"repository": "component-descriptors/example.com/${1%:*}", "version": "${1#*:}"}}
EOF
}

# object ID prints the resource and name of the ComponentVersion.
object() {
  echo "componentversion/example-com-$(echo "$1" | tr .: --)-$(printf example.com/%s "$1" | sha256sum | cut -c1-8)"
}

# field ID JSONPATH prints fields of the ComponentVersion.
field() { kubectl get "$(object "$1")" -n "$NAMESPACE" -o "jsonpath=$2"; }

# contains TEXT PART... fails unless TEXT has every PART.
contains() {
  text=$1
  shift
  for part in "$@"; do
    case $text in *"$part"*) ;; *) printf 'want %s in:\n%s\n' "$part" "$text"; return 1 ;; esac
  done
}

# has ID PART... checks a summary of the ComponentVersion. Its lock, the version chosen
# for each direct and indirect dependency, appears as "locks COMPONENT:VERSION;".
has() {
  summary=$(field "$1" 'revision={.spec.lock.revision}; consumers={.status.consumerCount};
{range .spec.lock.entries[*]}locks {.component}:{.version};{end}
{range .status.conditions[*]}{.type}={.status}/{.reason} {.message};{end}')
  shift
  contains "$summary" "$@"
}

# gone ID: the ComponentVersion does not exist.
gone() {
  found=$(kubectl get "$(object "$1")" -n "$NAMESPACE" --ignore-not-found)
  test -z "$found" || { echo "$found"; return 1; }
}
