-- An instant of the first month with sums or rows. The rows stand for the months whose sums are pending.
SELECT least((SELECT min(month) FROM stored_charge_sums WHERE cluster_id = @cluster_id AND month >= @from AND month < @to),
             (SELECT min(window_start) FROM subscription_charges WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to))
