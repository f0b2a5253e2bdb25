# The catalog's plain manifests, as in docs/catalog/install.md, with the
# receiver for registry notifications. Needs a node: make e2e-node SUITE=catalog-manifests.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      mkdir "$LOGS/catalog"
      cd "$LOGS/catalog"
      catalog=$(realpath --relative-to=. "$TEST_DIR/../../../cluster/install/catalog")
      echo "{resources: [$catalog], components: [$catalog/discovery-webhook]}" > Kustomization
      kubectl kustomize . | sed "s#image: .*/provider-finops:.*#image: $IMAGE#" | kubectl apply -f -
      "$PROVIDER" certificate --catalog certificate | sh -e
      kubectl rollout status -n solar-system deployment/solar-catalog --timeout=4m
