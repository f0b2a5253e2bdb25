-- The members of the families that have a start or end date, and those without a family yet.
WITH members AS (
    SELECT s.uid, s.namespace, s.name, coalesce(s.compatibility_root, '') AS root, s.spec, s.activated_at, s.deactivated_at,
           s.offering_namespace, s.offering_name, s.offering_uid
      FROM (SELECT max(id) AS id FROM subscriptions WHERE cluster_id = @cluster_id GROUP BY uid) AS newest
      JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = newest.id
     WHERE s.deleted_at IS NULL
), dated AS (
    SELECT DISTINCT root FROM members WHERE spec ?| ARRAY['startsAt', 'endsAt']
)
SELECT m.uid::text, m.namespace, m.name, m.root, m.spec - 'usageSources' AS spec, o.spec AS offering_spec, m.activated_at, m.deactivated_at,
       -- Conditions are not recorded. A Subscription that is a day late is taken to be blocked by another gate.
       ((m.spec ->> 'startsAt')::timestamptz < (SELECT hour - interval '24 hours' FROM charge_runs WHERE cluster_id = @cluster_id)) IS TRUE AS overdue
  FROM members AS m
  LEFT JOIN LATERAL (SELECT spec
                       FROM offerings
                      WHERE cluster_id = @cluster_id AND namespace = m.offering_namespace AND name = m.offering_name
                        AND uid = coalesce(m.offering_uid, uid)
                      ORDER BY id DESC
                      LIMIT 1) AS o ON true
 WHERE m.root IN (SELECT root FROM dated) OR m.root = '' AND EXISTS (SELECT FROM dated)
 ORDER BY m.activated_at NULLS LAST, m.uid
