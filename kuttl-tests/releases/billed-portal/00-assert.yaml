apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant acme subscribed ready
      tenant globex subscribed pending TargetNotFound
      tenant acme shows release/portal Billed=True/SubscriptionActive
      tenant globex shows release/portal Billed=False/SubscriptionPending
      contains "$(tenant globex get portals/portal '{.status.release.conditions}')" MissingDependency example.com/cert-manager
      # A second Portal in the namespace neither replaces the first nor is billed.
      tenant acme shows release/another DependencyConflict=True/NamespaceConflict
      tenant acme pending "$(tenant acme get portals/another '{.status.subscription.name}')" TargetNotFound
      runs edge-1 acme/common-config acme/platform-service acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.0
