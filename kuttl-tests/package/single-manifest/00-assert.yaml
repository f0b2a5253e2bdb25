apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl logs -n crossplane-system -l pkg.crossplane.io/provider=provider-finops --tail=40
commands:
  - script: |
      set -e
      # OpenShift assigns the user and the group, so the pod must set neither.
      pod=$(kubectl get pods -n crossplane-system -l pkg.crossplane.io/provider=provider-finops -o 'jsonpath={..status.phase}{..runAsUser}{..runAsGroup}')
      [ "$pod" = Running ]
      kubectl get clusterrole view -o 'jsonpath={.rules[*].resources}' | grep -q '"subscriptions"'
      # Applied in an assertion, which is retried until the CRDs and webhooks are served.
      cd "$TEST_DIR/../../../examples"
      kubectl apply -f collectors
      for file in quickstart/[0-4]*.yaml; do kubectl apply -f "$file"; done
      kubectl wait --for=condition=Ready subscriptions.finops.stakater.com --all -A --timeout=10s
      # The collectors use the controller's image.
      [ "$(kubectl get cronjobs -n finops-operator-system -o 'jsonpath={..image}')" = "$PACKAGE $PACKAGE" ]
