-- Per meter, the share of usage that belongs to no Subscription, and whether some usage had no rate.
SELECT meter, (sum(unclaimed) / sum(measured))::float8 AS share, sum(unrated) > 0 AS lacks_rate
  FROM usage_claims
 WHERE cluster_id = $1 AND aggregation = $2 AND hour >= $3
 GROUP BY meter
HAVING sum(measured) > 0
 ORDER BY meter
