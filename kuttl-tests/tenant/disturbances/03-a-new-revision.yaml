apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      kubectl get $SUBSCRIPTIONS -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort > "$LOGS/before"
      previous=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}')
      package=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.spec.package}')
      install_version() { # Install version $1 and, if requested, wait for the current revision to change.
        kubectl patch providers.pkg.crossplane.io provider-finops --type=merge -p "{\"spec\":{\"package\":\"${package%:*}:$1\"}}"
        until current=$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}') && [ "$current" $2 "$previous" ]; do :; done
        kubectl wait providers.pkg.crossplane.io/provider-finops --for=condition=Healthy --timeout=60s
      }
      # Upgrade, roll back while creating a Tenant, and upgrade again.
      install_version v0.2.0 !=
      kubectl create namespace back
      printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"back"},"spec":{"team":"back","plan":"standard"}}' | kubectl apply -f -
      install_version v0.1.0 =
      kubectl wait tenants.platform.example.org/acme -n back --for=condition=Ready --timeout=60s
      install_version v0.2.0 !=
      printf '%s' "$previous" > "$LOGS/revision"
    timeout: 180
