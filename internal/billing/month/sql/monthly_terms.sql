-- The pricing of the Offerings that have monthly terms, and of the re-ratings that set any. A spec is immutable.
SELECT DISTINCT ON (uid) uid::text AS offering, '' AS rerating, spec -> 'pricing' AS pricing
  FROM offerings
 WHERE cluster_id = @cluster_id AND spec @? '$.pricing.*[*].monthly'
 UNION ALL
SELECT changed.key, id, changed.value
  FROM reratings, jsonb_each(nullif(prices -> 'offerings', 'null')) AS changed
 WHERE cluster_id = @cluster_id AND changed.value @? '$.*[*].monthly'
