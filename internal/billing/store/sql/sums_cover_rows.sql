-- The count needs only an index.
SELECT (SELECT count(*)
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids)))
     = (SELECT coalesce(sum(bit_count(hours)), 0)
          FROM charge_sums
         WHERE cluster_id = @cluster_id AND month = @from AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids)))
