apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get namespaces,crd,tenants.platform.example.org,subscriptions.finops.stakater.com -A -o wide
  - type: command
    command: kubectl get tenants.platform.example.org -A -o yaml
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      for team in one two three four five six; do
        use_namespace "$team"
        # Without the provider, nothing is released and active Subscriptions remain
        # billable.
        for name in acme-standard acme-standard-backup; do
          assert_equal "$team, $name" subscriptions.finops.stakater.com/finalizer "$(subscription "$name" '{.metadata.finalizers[*]}')"
          case $team in
            one | two) expect "$name" "!deactivatedAt=;" ;;
            six) ;; # Depends on which deletion won the race.
            *) assert_equal "$team, $name" "" "$(subscription "$name" '{.status.deactivatedAt}')" ;;
          esac
        done
        case $team in
          five) assert_equal namespace Active "$(kubectl get namespace "$team" -o 'jsonpath={.status.phase}')" ;;
          *)
            assert_not_found $TENANTS acme
            assert_equal namespace Terminating "$(kubectl get namespace "$team" -o 'jsonpath={.status.phase}')"
            ;;
        esac
      done
