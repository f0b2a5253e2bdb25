-- The versions of the Subscriptions whose Offering bills cloud costs, oldest first, with the namespaces that they meter whole.
WITH billing AS MATERIALIZED (
    SELECT DISTINCT uid,
           coalesce((@proposed::jsonb ->> (namespace || '/' || name))::bigint, (spec #>> '{pricing,cloudCosts,factorMilli}')::bigint,
                    CASE WHEN spec @? '$.pricing.cloudCosts' THEN 1000 END) AS factor_milli
      FROM offerings
     WHERE cluster_id = @cluster_id
), payers AS MATERIALIZED (
    SELECT DISTINCT ON (s.uid) s.uid, o.factor_milli
      FROM billing AS o
      JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.offering_uid = o.uid
     WHERE o.factor_milli > 0
     ORDER BY s.uid, s.id DESC
)
SELECT s.uid::text, s.id, s.valid_from, s.activated_at, coalesce(s.deactivated_at, s.deleted_at) AS ended_at, payers.factor_milli,
       ARRAY(SELECT DISTINCT source ->> 'namespace'
               FROM jsonb_path_query(s.spec, '$.usageSources[*]') AS source
              WHERE source ->> 'namespace' <> '' AND coalesce(source ->> 'name', '') = ''
                AND coalesce(source ->> 'resourceType', '') IN ('', 'Pod')) AS namespaces
  FROM payers
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.uid = payers.uid
 ORDER BY s.id
