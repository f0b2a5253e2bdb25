-- The charges c of a bill.
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to
   AND (@uids::uuid[] IS NULL OR c.subscription_uid = ANY (@uids))
   AND (NOT @final_only::boolean OR c.finalized)
