# The API server reaches the webhooks in the controller pod, and metrics require
# authorization.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      if output=$(kubectl delete offerings.finops.stakater.com managed-web -n catalogue --wait=false 2>&1); then echo "accepted"; exit 1; fi
      case "$output" in *DependentSubscriptionsExist*) ;; *) echo "$output"; exit 1 ;; esac
      kubectl create serviceaccount prometheus -n acme
      pod=$(kubectl get pods -n finops-operator-system -l control-plane=controller-manager -o jsonpath='{.items[0].status.podIP}')
      assert_response() {
        want=$1; shift
        got=$("$HARNESS" get "$@" "https://$pod:8443/metrics") || true
        case "$got" in "$want"*) ;; *) echo "want $want, got $got"; exit 1 ;; esac
      }
      assert_response 401
      assert_response 401 --token=nonsense
      token=$(kubectl create token prometheus -n acme)
      assert_response 403 --token="$token"
      kubectl create clusterrolebinding prometheus --clusterrole=finops-operator-metrics-reader --serviceaccount=acme:prometheus
      token=$(kubectl create token prometheus -n acme) # The result for the previous token is cached.
      assert_response 200 --token="$token"
      "$HARNESS" get --token="$token" "https://$pod:8443/metrics" | grep -q '^finops_subscriptions{state="active"} 2'
      "$HARNESS" get --token="$token" "https://$pod:8443/metrics" | grep -q '^finops_account_metrics_available 1'
