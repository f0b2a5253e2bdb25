# Each invalid request must fail with the documented message.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      rejected() {
        want_text=$1; shift
        if output=$("$@" 2>&1); then echo "accepted: $*"; exit 1; fi
        case "$output" in *"$want_text"*) ;; *) printf 'want: %s\ngot:  %s\n' "$want_text" "$output"; exit 1 ;; esac
      }
      rejected 'offering spec is immutable' \
        kubectl patch offerings.finops.stakater.com managed-web -n catalogue --type=merge -p '{"spec":{"pricing":{"subscriptionFee":{"priceMicros":1}}}}'
      rejected 'offeringRef is immutable; create a new Subscription instead' \
        kubectl patch subscriptions.finops.stakater.com acme-web -n acme --type=merge -p '{"spec":{"offeringRef":{"name":"platform-standard"}}}'
      rejected 'parent is immutable; create a new Subscription instead' \
        kubectl patch subscriptions.finops.stakater.com acme-web -n acme --type=json -p '[{"op":"remove","path":"/spec/parent"}]'
      rejected 'at least one of resourceType, name, or namespace must be set' \
        kubectl patch subscriptions.finops.stakater.com acme-web -n acme --type=merge -p '{"spec":{"usageSources":[{}]}}'
      rejected 'CircularDependencyDetected: subscription acme/loop names itself as its parent' kubectl create -f "$TEST_DIR/self-parent.yaml"
      rejected 'TargetIsSelfReference: subscription acme/loop names itself as its target' kubectl create -f "$TEST_DIR/self-target.yaml"
      rejected 'CircularDependencyDetected: circular dependency: catalogue/loop -> catalogue/loop' kubectl create -f "$TEST_DIR/requires-itself.yaml"
      kubectl create -f "$TEST_DIR/missing-requirement.yaml" # A missing requirement is admitted.
      kubectl wait --for=condition=Ready=False offerings.finops.stakater.com/early -n catalogue --timeout=240s
      rejected 'CircularDependencyDetected: circular dependency: catalogue/loop -> catalogue/early -> catalogue/loop' \
        kubectl create -f "$TEST_DIR/requirement-cycle.yaml" # Completing a cycle is not.
      rejected 'still referenced by subscriptions' \
        kubectl delete offerings.finops.stakater.com managed-web -n catalogue --wait=false
