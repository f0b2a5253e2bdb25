-- The baseline of what-if: the usage of the month at the rates of prices.yaml. As in billing, usage is summed per
-- Subscription and hour, and floored to the micro once per meter.
SELECT uid, sum(div(core_seconds * 25000, 3600)) AS cpu, sum(div(byte_seconds * 5000, 3600::bigint << 30)) AS ram
  FROM (SELECT s.uid,
               sum(a.cpu_core_usage_avg * seconds)  AS core_seconds,
               sum(a.ram_bytes_usage_avg * seconds) AS byte_seconds
          FROM provider_allocations AS a
          JOIN subscriptions AS s ON s.namespace = a.namespace AND s.name = a.controller,
               LATERAL (SELECT extract(epoch FROM least(a.alloc_end, s.deactivated_at) - greatest(a.alloc_start, s.activated_at))) AS active (seconds)
         WHERE a.cluster_id = 'bench' AND a.aggregation = 'namespace,pod,container' AND a.hour >= '2026-01-01Z' AND a.hour < '2026-02-01Z'
         GROUP BY s.uid, a.hour) AS hourly
 GROUP BY uid
