# Two tenants, acme and beta, have the Subscription editor role in their own
# namespaces. The isolation policies keep them apart without blocking the controller,
# the charge collector or namespace deletion.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      cd "$TEST_DIR/../../.."
      kubectl apply -k cluster/install/tenant-isolation
      kubectl apply -f examples/quickstart
      kubectl label $SUBSCRIPTIONS acme-platform -n acme finops.stakater.com/protected=true
      kubectl create namespace beta
      for tenant in acme beta; do
        kubectl create rolebinding editor -n $tenant --user=$tenant --clusterrole=finops-operator-subscription-editor-role
      done
