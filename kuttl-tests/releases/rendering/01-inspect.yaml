# The published index and artifacts, and what solarctl says about them.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      index=$(pull_index edge)
      # depends_on FILE prints the names of the Kustomizations that a node waits for.
      depends_on() { sed -n 's/^ *- name: //p' "$1" | words; }
      # node ORDER NAMESPACE COMPONENT prints the file of a node.
      node() { grep -l "targetNamespace: $2" "$index/nodes/$1"-*"$3"*; }
      name() { basename "$(node "$@")" .yaml | cut -d- -f2-; }
      equal "$(name 0 acme common-config)" "$(depends_on "$(node 1 acme postgresql)")"
      equal "$(name 0 globex common-config)" "$(depends_on "$(node 1 globex postgresql)")"
      equal "$({ name 0 acme common-config; name 0 cert-manager cert-manager; name 1 acme postgresql; } | words)" \
        "$(depends_on "$(node 2 acme platform-service)")"
      equal 6 "$(cat "$index"/nodes/* | grep -Ec '^ +digest: sha256:[0-9a-f]{64}$')"

      service=$(pull_node "$(node 2 acme platform-service)")
      contains "$(cat "$service"/*)" 'kind: ServiceAccount' 'greeting: hello'

      # The chart is in the registry under the digest that the HelmRelease pins. The values of
      # a Release reach only its own installation.
      own=$(pull_node "$(node 1 globex postgresql)")
      implicit=$(pull_node "$(node 1 acme postgresql)")
      contains "$(cat "$own/values.yaml" "$own/helmrelease.yaml")" 'version: \"16.4.0\"' 'kind: HelmRelease' 'replicas: 3'
      equal '' "$(grep -r replicas "$implicit")"
      chart=$(pull_node "$own/ocirepository.yaml")
      contains "$(cat "$chart/postgresql/Chart.yaml")" 'version: 16.4.0'

      squeezed() { solarctl "$@" -n "$NAMESPACE" > "$LOGS/output" && tr -s ' ' < "$LOGS/output"; }
      contains "$(squeezed tree release portal)" 'portal example.com/platform-service 2.3.0 Published' \
        'example.com/cert-manager 1.15.0 ^1.15.0 cluster-wide Published' '^1.0.0 Published (see above)'
      contains "$(squeezed artifact list release portal --check --plain-http)" 'example.com/postgresql:16.4.0 chart helmChart present'
      contains "$(squeezed plan target edge)" "$NAMESPACE/portal 2.3.0 Accepted" '2 keep example.com/platform-service 2.3.0 acme'
      contains "$(squeezed target bootstrap edge)" "url: oci://$REGISTRY/solar/$NAMESPACE/edge/index" 'tag: current' 'kind: Kustomization'
