-- Minutes of the given hours that look like a counter's whole value, the largest first: at least a tenth of a unit,
-- over 100 times the hour's median minute, and over twice the workload's median hour within 12 hours.
WITH candidates AS MATERIALIZED (
    SELECT u.*, h.sum_per_unit, h.meter_version_id
      FROM unnest(@meters::text[], @hours::timestamptz[]) AS chosen (meter, hour)
      JOIN custom_meter_hours AS h ON h.cluster_id = @cluster_id AND h.meter = chosen.meter AND h.hour = chosen.hour
     CROSS JOIN LATERAL (
            SELECT * FROM custom_usage
             WHERE cluster_id = @cluster_id AND meter = h.meter AND hour = h.hour AND total >= h.sum_per_unit / 10
               -- Steady minutes have fewer digits than a fifth of their sum, so most rows are not parsed.
               AND ' ' || minutes ~ (' [0-9]{' || least(length(trunc(total / 5)::text), 255) || '}')
            OFFSET 0) AS u -- OFFSET keeps it one index scan per hour.
), peaks AS MATERIALIZED (
    SELECT c.*, m.peak
      FROM candidates AS c
     CROSS JOIN LATERAL (
            SELECT max(value) AS peak, percentile_disc(0.5) WITHIN GROUP (ORDER BY value) AS median, count(*) AS busy
              FROM (SELECT split_part(run, '*', 1)::numeric AS value, coalesce(nullif(split_part(run, '*', 2), '')::int, 1) AS length
                      FROM unnest(string_to_array(c.minutes, ' ')) AS run) AS runs
             CROSS JOIN generate_series(1, runs.length)
             WHERE value > 0) AS m
     WHERE m.busy >= 5 AND m.peak > 100 * m.median AND m.peak >= c.sum_per_unit / 10
       AND m.peak > 2 * coalesce(c.carried, 0)
)
SELECT p.meter, p.namespace, p.pod, p.hour, trim_scale(round(p.peak / p.sum_per_unit, 6))::text AS quantity, v.spec ->> 'unit' AS unit
  FROM peaks AS p
  JOIN custom_meters AS v ON v.cluster_id = p.cluster_id AND v.id = p.meter_version_id
 WHERE p.peak > 2 * (
        SELECT coalesce(percentile_disc(0.5) WITHIN GROUP (ORDER BY other.total), 0)
          FROM generate_series(-12, 12) AS shift
         CROSS JOIN LATERAL (
                SELECT total FROM custom_usage
                 WHERE (cluster_id, meter, hour, namespace, controller_kind, controller, pod, class)
                     = (p.cluster_id, p.meter, p.hour + shift * interval '1 hour', p.namespace, p.controller_kind, p.controller, p.pod, p.class)
                OFFSET 0) AS other
         WHERE shift <> 0)
 ORDER BY p.peak / p.sum_per_unit DESC, p.hour, p.meter, p.namespace, p.pod;
