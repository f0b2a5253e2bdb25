-- Whether a Subscription that is active in the hour pays for CPU requests, and whether one pays for RAM requests.
SELECT coalesce(bool_or(m.name = 'cpuHour'), false) AS cpu, coalesce(bool_or(m.name = 'ramGbHour'), false) AS ram
  FROM offerings AS o
 CROSS JOIN jsonb_path_query(o.spec, '$.pricing.resourcePricing[*] ? (@.basis == "Request" || @.basis == "Max")') AS item
 CROSS JOIN LATERAL (SELECT item ->> 'name') AS m (name)
 WHERE o.cluster_id = @cluster_id
   AND (o.namespace, o.name, o.uid) IN (
       SELECT offering_namespace, offering_name, offering_uid
         FROM (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = @cluster_id ORDER BY uid, id DESC) AS s
        WHERE activated_at < @hour::timestamptz + interval '1 hour' AND coalesce(deactivated_at, deleted_at, 'infinity') > @hour
          AND spec @? '$.usageSources[*]')
