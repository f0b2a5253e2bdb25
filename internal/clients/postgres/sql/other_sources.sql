-- When a Subscription had other usage sources than in one of its versions. The first version also covers earlier time.
SELECT CASE WHEN n > 1 THEN valid_from END AS first, valid_to AS "end"
  FROM (SELECT spec, valid_from, lead(valid_from) OVER (ORDER BY id) AS valid_to, row_number() OVER (ORDER BY id) AS n
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND uid = @uid::text::uuid) AS v
 WHERE spec -> 'usageSources' IS DISTINCT FROM (SELECT spec -> 'usageSources' FROM subscriptions WHERE cluster_id = @cluster_id AND id = @id);
