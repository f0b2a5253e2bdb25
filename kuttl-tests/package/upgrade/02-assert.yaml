apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get providerrevisions.pkg.crossplane.io -o yaml
  - type: command
    command: tail -n 20 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      [ "$(kubectl get providerrevisions.pkg.crossplane.io "$(cat "$LOGS/revision")" -o 'jsonpath={.spec.desiredState}')" = Inactive ]
      kubectl get subscriptions.finops.stakater.com -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort | diff "$LOGS/before" -
      kubectl wait --for=condition=Ready subscriptions.finops.stakater.com --all -A --timeout=0
      kubectl wait --for=condition=Synced subscriptions.finops.stakater.com --all -A --timeout=0
