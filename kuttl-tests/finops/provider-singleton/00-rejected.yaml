# CRD validation accepts only a FinOpsProvider named default with exactly one
# option. It needs no webhook and applies to dry runs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      rejected() { # NAME SPEC MESSAGE
        if out=$(printf 'apiVersion: finops.stakater.com/v1alpha1\nkind: FinOpsProvider\nmetadata: {name: %s}\n%s\n' "$1" "$2" | kubectl create --dry-run=server -f - 2>&1); then
          echo "accepted: $1 $2"
          exit 1
        fi
        case $out in *"$3"*) ;; *) echo "rejected for an unexpected reason: $out"; exit 1 ;; esac
      }
      rejected second 'spec: {onpremoptions: {}}' "FinOpsProvider must be named 'default' (singleton)."
      rejected default 'spec: {}' 'At least one provider option'
      rejected default 'spec: {}' 'Exactly one provider option'
      rejected default 'spec: {onpremoptions: {}, awsoptions: {}}' 'Exactly one provider option'
      rejected default '' 'spec'
      test -z "$(kubectl get finopsproviders -o name)"
