apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      # The clock runs, so the amounts depend on the second of each change. With a start at
      # 22:10:00 and the change at 23:30:00, March costs:
      #
      #   standard   0.40 an hour, 50 and 30 minutes   0.333333 + 0.200000
      #   business   1.20 an hour, 30 minutes          0.600000
      #   10 seats   0.36 an hour, 110 minutes         0.660000, less 50%
      #   credit                                      -0.100000
      #   total                                        1.363333
      start=$(second standard activatedAt) end=$(second standard deactivatedAt) change=$(second business activatedAt)
      seats=$(($(second standard-seats deactivatedAt) - $(second standard-seats activatedAt) + 7200 - $(second business-seats activatedAt)))
      fees=$((400000 * (3600 - start) / 3600 + 400000 * (end - 3600) / 3600 + 1200000 * (7200 - change) / 3600))
      decimal $((fees + 100 * seats / 2 - 100000)) > "$LOGS/march"
      echo "standard from second $start to $end, business from $change, seats for $seats: $(cat "$LOGS/march")"
      # The plans meet, apart from the time that the controller takes.
      test $((end - change)) -le 5
      test $((change - end)) -le 30
      next_hour
      subscription globex-business-seats '{.metadata.uid}' > "$LOGS/seats.uid"
      patch_tenant globex '{seats: 4}'
      kubectl apply -f "$EXAMPLES/tenant"
    timeout: 240
