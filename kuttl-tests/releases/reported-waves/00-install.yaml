# A patch rolls through two waves, and stops while the first is unhealthy. Steps write the
# TargetReports, in place of an agent in each cluster.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      fleet 'mode: Reported'
