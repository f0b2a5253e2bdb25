# Make twenty rapid edits while watching the Deployment for restarts.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl get deployment opencost -n opencost -w -o jsonpath='{.spec.template.metadata.annotations.finops\.stakater\.com/restartedAt}{"\n"}' > "$LOGS/restarts" &
      watch=$!
      trap 'kill $watch' EXIT
      until [ -s "$LOGS/restarts" ]; do sleep 0.2; done
      i=0
      start_ns=$(date +%s%N)
      while [ $i -lt 20 ]; do
        i=$((i + 1))
        printf '{"spec":{"rates":{"cpuHour":"0.%03d"}}}' $i > "$LOGS/edit-$i"
        kubectl patch pricebook tariff -n prices --type=merge --patch-file "$LOGS/edit-$i" > /dev/null &
        edits="${edits:-} $!"
      done
      wait $edits
      kubectl patch pricebook tariff -n prices --type=merge -p '{"spec":{"rates":{"cpuHour":"0.777"}}}'
      kubectl wait pricebook tariff -n prices --for=jsonpath='{.status.activePricing.CPU}'=0.777 --timeout=240s
      elapsed_ms=$((($(date +%s%N) - start_ns) / 1000000))
      # The first line is the initial value. Allow one restart per two seconds.
      restarts=$(($(sort -u "$LOGS/restarts" | wc -l) - 1))
      max_restarts=$((2 + elapsed_ms / 1000))
      echo "21 edits in $elapsed_ms ms, $restarts restarts"
      test "$restarts" -ge 1
      test "$restarts" -le "$max_restarts"
