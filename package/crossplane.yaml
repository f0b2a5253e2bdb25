apiVersion: meta.pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-finops
  annotations:
    friendly-name.meta.crossplane.io: FinOps
    friendly-group-name.meta.crossplane.io/finops.stakater.com: FinOps
    meta.crossplane.io/maintainer: provider-finops maintainers (https://github.com/provider-finops/provider-finops)
    meta.crossplane.io/source: https://github.com/provider-finops/provider-finops
    meta.crossplane.io/license: Apache-2.0
    meta.crossplane.io/description: >-
      Bills the tenants of a Kubernetes platform: measures them with OpenCost, prices what they use, and charges
      Subscriptions hour by hour.
    meta.crossplane.io/readme: |
      provider-finops pulls hourly allocations out of [OpenCost](https://opencost.io) into PostgreSQL, prices them,
      charges every Subscription to a millionth of the currency, and ends billing relationships by exact rules.

      | Kind in `finops.stakater.com` | Purpose |
      | --- | --- |
      | `FinOpsProvider` | where the cluster runs |
      | `PriceBook` | rates per CPU-hour, GiB-hour and so on; one is active per cluster |
      | `CostJob` | when to collect allocations, when to charge |
      | `CustomMeter` | usage that Prometheus measures or a Subscription declares |
      | `Offering` | a product with a fee, metered prices and required Offerings |
      | `Subscription` | bills a tenant for an Offering from activation to deactivation |
      | `SubscriptionSet` | one Subscription in each selected namespace |
      | `BillingAccount` | a customer with one statement, discounts, a minimum and credits |
      | `SharedCost` | a cost of the platform that is divided among its tenants each month |

      Offerings and Subscriptions are namespaced, so one composite resource can compose a tenant's workloads and
      Subscriptions.

      The provider needs a DeploymentRuntimeConfig with the PostgreSQL and OpenCost connection settings,
      and RBAC permissions beyond those that Crossplane grants. Both are in
      [examples/crossplane](https://github.com/provider-finops/provider-finops/tree/main/examples/crossplane);
      the [documentation](https://github.com/provider-finops/provider-finops/tree/main/docs) explains them.

      The package supports `safe-start`: each CRD is created only when a ManagedResourceActivationPolicy activates it.
    meta.crossplane.io/iconURI: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA2NCA2NCI+PHJlY3Qgd2lkdGg9IjY0IiBoZWlnaHQ9IjY0IiByeD0iMTIiIGZpbGw9IiMxNDUzMmQiLz48ZyBmaWxsPSIjYmJmN2QwIj48cmVjdCB4PSIxMiIgeT0iMzYiIHdpZHRoPSI5IiBoZWlnaHQ9IjE2IiByeD0iMiIvPjxyZWN0IHg9IjI3LjUiIHk9IjI2IiB3aWR0aD0iOSIgaGVpZ2h0PSIyNiIgcng9IjIiLz48cmVjdCB4PSI0MyIgeT0iMTQiIHdpZHRoPSI5IiBoZWlnaHQ9IjM4IiByeD0iMiIvPjwvZz48L3N2Zz4=
spec:
  capabilities:
    - safe-start
  crossplane:
    version: ">=v2.0.0-0"
