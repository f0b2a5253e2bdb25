# An upgrade from the last release without the catalog adds only kinds, RBAC rules and
# webhooks for billing, even if every kind is activated. Both revisions run the current binary.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      package=127.0.0.1:5000/provider-finops/provider-finops:v0.0.1
      tar -C "$LOGS" -xf "$TEST_DIR/../../../test/compat/testdata/5b63da5/manifests.tar.gz"
      "$PKGTOOL" build --root="$LOGS/package" --ignore='rbac/*' --output="$LOGS/previous.xpkg"
      "$PKGTOOL" push --file="$LOGS/previous.xpkg" $package
      kubectl apply -f - <<END
      apiVersion: pkg.crossplane.io/v1
      kind: Provider
      metadata: {name: provider-finops}
      spec: {package: "$package"}
      END
