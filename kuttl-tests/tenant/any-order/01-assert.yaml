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
        at "$team"
        # Without the provider, nothing is released and active Subscriptions remain
        # billable.
        for one in acme-standard acme-standard-backup; do
          is "$team, $one" subscriptions.finops.stakater.com/finalizer "$(subscription "$one" '{.metadata.finalizers[*]}')"
          case $team in
            one | two) expect "$one" "!deactivatedAt=;" ;;
            six) ;; # Depends on which deletion won the race.
            *) is "$team, $one" "" "$(subscription "$one" '{.status.deactivatedAt}')" ;;
          esac
        done
        case $team in
          five) is namespace Active "$(kubectl get namespace "$team" -o 'jsonpath={.status.phase}')" ;;
          *)
            gone $TENANTS acme
            is namespace Terminating "$(kubectl get namespace "$team" -o 'jsonpath={.status.phase}')"
            ;;
        esac
      done
