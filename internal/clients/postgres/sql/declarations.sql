-- Only the versions that change the quantities. Entries of the same source add up.
WITH versions AS (
    SELECT uid, id, valid_from, coalesce(spec -> 'quantities', '[]') AS declared,
           lag(coalesce(spec -> 'quantities', '[]')) OVER (PARTITION BY uid ORDER BY id) AS before,
           bool_or(spec ? 'quantities') OVER (PARTITION BY uid) AS ever
      FROM subscriptions
     WHERE cluster_id = @cluster_id AND uid = ANY (@uids::text[]::uuid[])
)
SELECT v.uid::text AS uid, valid_from AS "from",
       (SELECT coalesce(jsonb_object_agg(source, value::text), '{}')
          FROM (SELECT q.meter || coalesce('/' || nullif(q.class, ''), '') AS source, sum(q.value) AS value
                  FROM jsonb_to_recordset(declared) AS q (meter text, class text, value numeric)
                 GROUP BY 1) AS sums) AS quantities
  FROM versions AS v
 WHERE ever AND declared IS DISTINCT FROM before
 ORDER BY v.uid, id;
