-- The months that the adjustments of Subscriptions concern, if they are billed in the exported one.
SELECT DISTINCT subscription_uid::text AS uid, coalesce(account_uid::text, '') AS account_uid, period
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period = @from AND subscription_uid IS NOT NULL AND amount_micros <> 0
   AND (@owned::uuid[] IS NULL OR subscription_uid = ANY (@owned))
