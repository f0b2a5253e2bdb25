apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  # In hour 22, each of the two web pods has an app that requests 0.5 cores and 512 MiB,
  # and a proxy that requests 0.1 cores and 128 MiB. Only the proxies use more CPU than
  # that: 0.1442 and 0.17994 cores. The etl pod requests 0.5 cores for five minutes.
  #
  #   etl      0.17558 core-hours used x 62000             =   10885.96
  #   gpu      1 GPU requested, half of it used, x 1800000 = 1800000
  #   max      (0.5 + 0.1442 + 0.5 + 0.17994) x 31000      =   41048.34
  #   request  1.2 x 31000 = 37200, and 1.25 GiB x 4200    =    5250
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT s.name, charge_source, amount_micros
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE finalized AND window_start = '2031-03-31T22:00:00Z' ORDER BY 1, 2" | tr '\n' ';')
      want='etl|cpuHour|10885;gpu|gpuHour|1800000;max|cpuHour|41048;request|cpuHour|37200;request|ramGbHour|5250;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
  # etl ran in hours 22 and 23, each with 0.48252 of idle CPU cost; its run in hour 20
  # preceded the activation. The cluster used 3.30243 and 3.08057 core-hours. In the divisor,
  # what request and max are billed replaces the usage of web. No margin applies:
  #
  #   482520 x 0.17558 / (3.30243 - 0.9618 + 1.2 + 1.32414) = 17415.18
  #   482520 x 0.11589 / (3.08057 - 0.88069 + 1.2 + 1.2883) = 11927.71
  - script: |
      set -eu
      got=$(kubectl finops statements --database --period 2031-03 -o csv | grep -F ,idle, | cut -d, -f9,12-16)
      want='etl,idle,cpuHour,idle:2031-03,catalogue/shared,0.029342'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
      kubectl finops close --database --period 2031-03 | grep -E '^cpuHour +6\.38 .* 0\.965040 EUR +0\.029342 EUR$'
  - script: |
      set -eu
      "$PROVIDER" verify
      "$PROVIDER" explain acme/etl 2031-03 | grep -F '0.029342 EUR for 0.29147; the cluster had 0.96504 EUR idle, 6.383 measured'
      kubectl finops explain --database acme/max 2031-03-31T22 | grep -E 'k8x2p/istio-proxy +3600 +0\.1442 +0\.1 +0\.1442 '
      kubectl finops export --database --period 2031-03 | grep -Fq 'cpuHour of catalogue/max, basis Max'
