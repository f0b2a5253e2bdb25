-- The Offering versions whose charges may share idle cost: by their own setting, by a re-rating's, or by a proposal's.
SELECT o.id, o.name, o.shares
  FROM (SELECT id, namespace || '/' || name AS name, spec @> '{"pricing": {"shareIdle": true}}' AS shares
          FROM offerings
         WHERE cluster_id = @cluster_id) AS o
 WHERE o.shares OR o.name = ANY (@proposed::text[])
    OR o.name IN (SELECT changed.key
                    FROM reratings, jsonb_each(nullif(prices -> 'offerings', 'null')) AS changed
                   WHERE cluster_id = @cluster_id AND changed.value @> '{"shareIdle": true}')
