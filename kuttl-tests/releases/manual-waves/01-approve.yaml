# The approval does not cover the next patch.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      kubectl annotate profile/app -n "$NAMESPACE" "solar.opendefense.cloud/promote-wave=$(get profile/app '{.status.promotion}')"
      kubectl wait profile/app --for=condition=RolloutComplete -n "$NAMESPACE" --timeout=4m
      fleet_runs 1.0.1 1.0.1
      deliver lib:1.0.2
      scan third
