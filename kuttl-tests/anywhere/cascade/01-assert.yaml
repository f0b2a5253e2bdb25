# Deactivated Subscriptions remain. Only deleted ones are removed, once their
# charges are final.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -n $NAMESPACE -o yaml
  - type: command
    command: kubectl logs -n finops-operator-system -l control-plane=controller-manager --tail=40
  - type: command
    command: tail -n 40 ${LOGS}/controller.log
commands:
  - script: . "$ASSERTIONS"; deactivated plan MarkedForDeletion && awaiting_release plan
  - script: . "$ASSERTIONS"; deactivated web ParentDeactivated && deactivated cache ParentDeactivated
  - script: . "$ASSERTIONS"; orphaned support
  - script: . "$ASSERTIONS"; deactivated database TargetNotFound
