-- Only the versions that change the quantities, and that apply to the given hours. Entries of the same source add up.
-- A later version without the field changes nothing: an older release, which drops it, may have written that version.
-- A removal is stored as an empty list.
WITH declaring AS (
    SELECT uid, id, valid_from, spec -> 'quantities' AS declared
      FROM subscriptions
     WHERE cluster_id = @cluster_id AND uid = ANY (@uids::text[]::uuid[]) AND spec ? 'quantities'
), versions AS (
    SELECT *, lag(declared) OVER (PARTITION BY uid ORDER BY id) AS before
      FROM (SELECT * FROM declaring
             UNION ALL
            SELECT uid, oldest.id, oldest.valid_from, '[]'
              FROM (SELECT uid, min(id) AS first_id FROM declaring GROUP BY uid) AS d
             CROSS JOIN LATERAL (SELECT id, valid_from FROM subscriptions
                                  WHERE cluster_id = @cluster_id AND uid = d.uid
                                  ORDER BY id LIMIT 1) AS oldest
             WHERE oldest.id < first_id) AS v
), changes AS (
    SELECT *, lead(valid_from) OVER (PARTITION BY uid ORDER BY id) AS valid_to
      FROM versions
     WHERE declared IS DISTINCT FROM before
)
SELECT c.uid::text AS uid, valid_from AS "from",
       (SELECT coalesce(jsonb_object_agg(source, value::text), '{}')
          FROM (SELECT q.meter || coalesce('/' || nullif(q.class, ''), '') AS source, sum(q.value) AS value
                  FROM jsonb_to_recordset(declared) AS q (meter text, class text, value numeric)
                 GROUP BY 1) AS sums) AS quantities
  FROM changes AS c
 WHERE (before IS NULL OR valid_from < @end_hour) AND (valid_to IS NULL OR valid_to > @first_hour)
 ORDER BY c.uid, id;
