-- The other clusters that have BillingAccounts. An earlier CLUSTER_ID of this cluster has its identity.
SELECT DISTINCT cluster_id
  FROM billing_accounts
 WHERE cluster_id <> @cluster_id
   AND cluster_id NOT IN (SELECT theirs.cluster_id
                            FROM cluster_ids AS theirs
                            JOIN cluster_ids AS ours USING (identity)
                           WHERE ours.cluster_id = @cluster_id AND identity <> '')
