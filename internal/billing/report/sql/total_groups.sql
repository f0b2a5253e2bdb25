   AND cluster_id = @cluster_id AND month = @month
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
   AND (NOT @final_only::boolean OR finalized)
 -- Without @by_version, one version stands for all, except where the currency follows from a Subscription's rows.
 GROUP BY CASE WHEN @by_version::boolean OR currency IN ('', 'XXX') THEN subscription_version_id END, 2, 3, 4
