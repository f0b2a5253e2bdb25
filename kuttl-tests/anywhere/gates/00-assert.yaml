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
  - script: . "$ASSERTIONS"; pending not-sold OfferingNotFound
  - script: . "$ASSERTIONS"; pending not-ready OfferingNotReady
