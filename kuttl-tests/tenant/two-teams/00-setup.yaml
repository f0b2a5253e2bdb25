# The users shop and blog can edit Tenants and Subscriptions in the namespaces of the
# same names. The admission policies restrict them, but neither Crossplane nor the
# garbage collector.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      sh "$TEST_DIR/../prepare.sh"
      cd "$TEST_DIR/../../.."
      kubectl apply -k cluster/install/tenant-isolation
      kubectl apply -f examples/tenant/policy.yaml -f examples/tenant/tenant.yaml
      kubectl create namespace blog
      kubectl create clusterrole team --verb=get,create,patch,delete --resource=$TENANTS,$SUBSCRIPTIONS
      for team in shop blog; do
        kubectl create rolebinding team -n $team --user=$team --clusterrole=team
      done
