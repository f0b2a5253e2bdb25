-- The fee of each Offering's newest version, oldest Offering first.
SELECT namespace, name, uid::text, fee, coalesce(fee ->> 'currency', '') AS currency
  FROM (SELECT DISTINCT ON (namespace, name, uid) id, namespace, name, uid, spec #> '{pricing,subscriptionFee}' AS fee
          FROM offerings
         WHERE cluster_id = @cluster_id
         ORDER BY namespace, name, uid, id DESC) AS newest
 ORDER BY id
