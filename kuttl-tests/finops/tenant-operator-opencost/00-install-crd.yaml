# The provider patches only the configured fields of the multi-tenant operator's
# OpenCost resource, and restarts OpenCost only if they changed.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../internal/controller/billing/finopsprovider/testdata/opencosts.yaml
