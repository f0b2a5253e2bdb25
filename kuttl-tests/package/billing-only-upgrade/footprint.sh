#!/bin/sh
# footprint.sh TAG prints the kinds, RBAC rules and webhooks that Crossplane has
# installed for provider-finops. It fails until the revision of TAG is healthy.
set -eu
revision=$(kubectl get providerrevisions.pkg.crossplane.io \
  -o "jsonpath={.items[?(@.spec.image=='127.0.0.1:5000/provider-finops/provider-finops:$1')].metadata.name}")
kubectl wait --for=condition=RevisionHealthy "providerrevisions.pkg.crossplane.io/$revision" --timeout=5s >&2
definitions=$(kubectl get managedresourcedefinitions -o 'jsonpath={.items[*].metadata.name}')
kubectl wait --for=condition=Established crds $definitions --timeout=5s >&2

kubectl get crds,managedresourcedefinitions,validatingwebhookconfigurations,mutatingwebhookconfigurations -o name
for role in system aggregate-to-edit aggregate-to-view; do
  kubectl get clusterrole "crossplane:provider:$revision:$role" -o 'jsonpath={range .rules[*]}{@}{"\n"}{end}'
done
kubectl get validatingwebhookconfigurations -o 'jsonpath={range .items[*].webhooks[*]}{.name} {.failurePolicy} {.rules}{"\n"}{end}'
