apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      for rate in '"-1"' '"1,5"' '"1e3"' '".5"' '"5."' '"+1"' '"NaN"' '0.031'; do
        if out=$(kubectl patch pricebook tariff -n prices --type=merge -p "{\"spec\":{\"rates\":{\"cpuHour\":$rate}}}" 2>&1); then
          echo "rate $rate was accepted"
          exit 1
        fi
        case $out in *spec.rates.cpuHour*) ;; *) echo "rate $rate rejected for an unexpected reason: $out"; exit 1 ;; esac
      done
