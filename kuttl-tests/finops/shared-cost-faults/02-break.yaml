# Subscriptions clear Recovered. Then an object is removed by force, and invalid specs arrive without the webhook.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      charge 2031-03-03T10:00:00Z
      equal Recovered "$(field sharedcost/seats '{.status.conditions[?(@.type=="Recovered")]}')" ""
      equal "events about unbilled usage" "$(kubectl get events -n acme --field-selector reason=NoUsageBilled -o name)" ""
      kubectl annotate sharedcost dollars crossplane.io/paused=true
      kubectl wait --for=condition=Synced=False sharedcost/dollars
      kubectl patch sharedcost dollars --type=merge -p '{"metadata":{"finalizers":null}}'
      kubectl delete sharedcost dollars
      kubectl delete validatingwebhookconfiguration finops-operator-validating-webhook-configuration
      invalid='namespaces: {matchExpressions: [{key: tier, operator: In}]}'
      until shared invalid "$invalid"; do sleep 0.2; done
      shared a-system "$invalid"
      kubectl label namespace logs finops.stakater.com/purpose=system
