-- The collection state of each hour in [@from, @to) that has ended, for each custom meter that a Subscription was charged
-- by in that hour. A Prometheus meter charges only Subscriptions with usage sources. Any version's sources count,
-- because a Subscription that has none now was still charged for the hours in which it had some.
WITH meters AS (
    SELECT DISTINCT ON (name) name, spec -> 'prometheus' IS NULL AS declared, min(created_at) OVER (PARTITION BY name) AS created_at
      FROM custom_meters
     WHERE cluster_id = @cluster_id
     ORDER BY name, id DESC
), charging AS (
    SELECT DISTINCT o.uid, o.namespace, o.name, m.name AS meter, m.declared, m.created_at
      FROM offerings AS o
     CROSS JOIN jsonb_path_query(o.spec, '$.pricing.customMeters[*].name') AS listed (name)
      JOIN meters AS m ON m.name = listed.name #>> '{}'
     WHERE o.cluster_id = @cluster_id
), used AS (
    SELECT c.meter, c.declared, c.created_at, range_agg(tstzrange(s.activated_at, s.ended_at)) AS active
      FROM charging AS c
      JOIN (SELECT DISTINCT ON (uid) offering_uid, offering_namespace, offering_name, activated_at,
                   coalesce(deactivated_at, deleted_at, 'infinity') AS ended_at,
                   bool_or(spec @? '$.usageSources[*]') OVER (PARTITION BY uid) AS has_sources
              FROM subscriptions
             WHERE cluster_id = @cluster_id AND EXISTS (SELECT FROM meters)
             ORDER BY uid, id DESC) AS s
        ON s.offering_namespace = c.namespace AND s.offering_name = c.name AND coalesce(s.offering_uid, c.uid) = c.uid
     WHERE s.activated_at < s.ended_at AND (c.declared OR s.has_sources)
     GROUP BY 1, 2, 3
)
SELECT u.meter, h.hour, coalesce(l.state, '') AS state, coalesce(l.doubt, '') AS doubt, u.declared,
       h.hour + interval '1 hour' <= u.created_at AS before_meter,
       CASE WHEN l.doubt IN ('unhealthy', 'late') THEN EXISTS (
            SELECT FROM custom_doubts AS d
             WHERE (d.cluster_id, d.hour, d.meter) = (l.cluster_id, l.hour, l.meter)
               AND CASE l.doubt WHEN 'late' THEN d.cause = 'late' ELSE d.all_namespaces END) ELSE false END AS estimated
  FROM used AS u
  JOIN generate_series(@from, least(@to::timestamptz, @now::timestamptz) - interval '1 hour', interval '1 hour') AS h (hour)
    ON u.active && tstzrange(h.hour, h.hour + interval '1 hour')
  LEFT JOIN custom_meter_hours AS l ON l.cluster_id = @cluster_id AND l.meter = u.meter AND l.hour = h.hour
 ORDER BY u.meter, h.hour
