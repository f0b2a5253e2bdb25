-- The first version also covers the time before it was recorded.
SELECT id
  FROM (SELECT id, valid_from, lead(valid_from) OVER (ORDER BY id) AS valid_to, row_number() OVER (ORDER BY id) AS n
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND uid = @uid::text::uuid) AS v
 WHERE (n = 1 OR valid_from < @end_hour)
   AND (valid_to IS NULL OR valid_to > @first_hour);
