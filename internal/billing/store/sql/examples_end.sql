-- When other rates followed the last example prices, or @to if none did. No row if there were no example prices.
SELECT least(@to::timestamptz,
             (SELECT min(later.first_seen_at) FROM pricebooks AS later WHERE later.cluster_id = @cluster_id AND later.id > last.id))
  FROM (SELECT max(id) AS id FROM pricebooks WHERE cluster_id = @cluster_id AND example) AS last
 WHERE last.id IS NOT NULL
