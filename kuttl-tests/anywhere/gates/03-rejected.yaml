# Invalid requests are rejected at admission.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$ASSERTIONS"
      rejected CircularDependencyDetected kubectl create -f - <<END
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {name: itself, namespace: $NAMESPACE}
      spec:
        offeringRef: {name: base, namespace: $NAMESPACE}
        parent:
          subscriptionRef: {name: itself, namespace: $NAMESPACE}
      END
  - script: . "$ASSERTIONS"; rejected 'still referenced by subscriptions' kubectl delete offerings.finops.stakater.com base -n "$NAMESPACE" --wait=false
