apiVersion: meta.pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-solar
  annotations:
    friendly-name.meta.crossplane.io: Component catalog
    meta.crossplane.io/maintainer: provider-finops maintainers (https://github.com/provider-finops/provider-finops)
    meta.crossplane.io/source: https://github.com/provider-finops/provider-finops
    meta.crossplane.io/license: Apache-2.0
    meta.crossplane.io/description: >-
      Discovers OCM components in OCI registries, locks their dependencies, and publishes releases that Flux applies in
      dependency order.
    meta.crossplane.io/readme: |
      provider-solar is a component catalog for air-gapped clusters. It serves the API group `solar.opendefense.cloud`,
      so it cannot share a cluster with the SolAr project's API server. It needs no database, and works with or without
      provider-finops.

      The provider needs RBAC permissions beyond those that Crossplane grants; see the
      [installation guide](https://github.com/provider-finops/provider-finops/blob/main/docs/catalog/install.md).

      The package supports `safe-start`. Its controllers start once all eleven kinds are activated.
spec:
  capabilities:
    - safe-start
  crossplane:
    version: ">=v2.0.0-0"
