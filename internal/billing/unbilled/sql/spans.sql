-- For each Subscription that is active in @hours, the ranges of hours in which one list of usage sources applies.
-- @final_at holds the time at which each hour was charged.
WITH latest AS (
    SELECT DISTINCT ON (uid) uid, id, namespace, name, activated_at, deactivated_at, deleted_at, offering_uid, offering_namespace, offering_name
      FROM subscriptions
     WHERE cluster_id = @cluster_id
     ORDER BY uid, id DESC
), edited AS (
    SELECT DISTINCT uid
      FROM (SELECT uid, valid_from, coalesce(spec -> 'usageSources', '[]') AS sources,
                   lag(coalesce(spec -> 'usageSources', '[]')) OVER (PARTITION BY uid ORDER BY id) AS before
              FROM subscriptions
             WHERE cluster_id = @cluster_id) AS v
     WHERE sources <> before AND valid_from >= @from
), active AS MATERIALIZED (
    -- One that is gone or superseded gets no charges after its last final hour.
    SELECT s.*, w.finalized_through, e.uid IS NOT NULL AS edited,
           CASE WHEN s.deleted_at IS NULL AND m.superseded_by IS NULL THEN @to::timestamptz
                ELSE least(@to, coalesce(w.finalized_through + interval '1 hour', @from)) END AS end_window
      FROM latest AS s
      LEFT JOIN edited AS e USING (uid)
      LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
      LEFT JOIN missing_subscriptions AS m ON m.cluster_id = @cluster_id AND m.uid = s.uid
     WHERE s.activated_at < @to AND coalesce(s.deactivated_at, 'infinity') > @from
), hourly AS MATERIALIZED (
    -- An edit applies to all hours that are not final. A final hour keeps the version that its charges name, or without
    -- charges the one that was current when it was charged.
    SELECT s.uid, h.hour, h.n,
           CASE WHEN h.hour <= s.finalized_through THEN coalesce(
                     (SELECT subscription_version_id
                        FROM subscription_charges
                       WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND window_start = h.hour
                       ORDER BY charge_source = 'subscription'
                       LIMIT 1),
                     (SELECT coalesce(max(id) FILTER (WHERE valid_from <= h.final_at), min(id))
                        FROM subscriptions
                       WHERE cluster_id = @cluster_id AND uid = s.uid))
                ELSE s.id END AS version_id
      FROM active AS s
      JOIN unnest(@hours::timestamptz[], @final_at::timestamptz[]) WITH ORDINALITY AS h (hour, final_at, n) ON h.hour < s.end_window
     WHERE s.edited
), spans AS (
    SELECT uid, id AS version_id, @from::timestamptz AS first_window, end_window FROM active WHERE NOT edited
     UNION ALL
    SELECT uid, version_id, min(hour), max(hour) + interval '1 hour'
      FROM (SELECT *, n - row_number() OVER (PARTITION BY uid, version_id ORDER BY n) AS run FROM hourly) AS h
     GROUP BY uid, version_id, run
)
SELECT s.uid::text, s.namespace || '/' || s.name AS name, spans.version_id, spans.first_window, spans.end_window,
       s.activated_at AS "active.activated_at", s.deactivated_at AS "active.deactivated_at",
       coalesce((SELECT max(id) FROM offerings WHERE cluster_id = @cluster_id AND uid = s.offering_uid),
                (SELECT max(id)
                   FROM offerings
                  WHERE cluster_id = @cluster_id AND s.offering_uid IS NULL AND namespace = s.offering_namespace AND name = s.offering_name),
                0) AS offering_version_id
  FROM spans
  JOIN active AS s USING (uid)
