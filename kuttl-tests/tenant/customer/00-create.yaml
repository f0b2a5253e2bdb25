# A Customer composes an account and a Tenant, whose team orders ten seats. The plan
# changes in the last hour of March, and the Customer shows the total. Another Customer
# adopts an existing Tenant without exact proration, whose statement has its plan, its
# pods and its bucket.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      "$HARNESS" time 2031-03-31T22:10:00Z
      sh "$TEST_DIR/../prepare.sh"
      cd "$TEST_DIR/../../.."
      kubectl apply -k cluster/install/tenant-isolation
      kubectl apply -f examples/tenant/policy.yaml -f examples/tenant/tenant.yaml
      # Without a rate for seats, the rest of the example is ready.
      kubectl wait --for=condition=Ready offerings.finops.stakater.com --all -n catalogue --timeout=120s
      kubectl wait --for=condition=Ready $TENANTS/acme -n shop --timeout=120s
      kubectl get $SUBSCRIPTIONS acme-standard -n shop -o 'jsonpath={.metadata.uid}' > "$LOGS/acme.uid"
      # Until here, the cluster has no Bucket kind.
      kubectl apply -f "$TEST_DIR/bucket-crd.yaml"
      kubectl wait --for=condition=Established crd/buckets.s3.aws.m.upbound.io --timeout=60s
      awk '/^```shell$/ { on = 1; next } /^```$/ { on = 0 } on' examples/tenant/README.md | sh -eu
      kubectl create -f - <<Y
      apiVersion: platform.example.org/v1
      kind: Customer
      metadata: {name: acme}
      spec:
        tenant: {namespace: shop, team: storefront, plan: standard}
        namespaceSelector: {matchLabels: {stakater.com/tenant: acme}}
      Y
      kubectl create clusterrole team --verb=get,patch --resource=$TENANTS
      kubectl create rolebinding team -n studio --user=design --clusterrole=team
      kubectl create rolebinding team -n shop --user=storefront --clusterrole=team
      # The policy must hold even if the team may patch its Customer.
      kubectl create clusterrole globex --verb=get,patch --resource=$CUSTOMERS --resource-name=globex
      kubectl create clusterrolebinding globex --user=design --clusterrole=globex
      kubectl --as=design patch $TENANTS globex -n studio --type=merge -p 'spec: {seats: 10}'
    timeout: 480
