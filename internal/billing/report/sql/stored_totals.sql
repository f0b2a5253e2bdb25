-- The sums of a month without their days. Unless the month is pending, the table stands for the view, so that its index is enough.
{{total_columns}}
  FROM stored_charge_sums
 WHERE NOT EXISTS (SELECT FROM pending_charge_sums WHERE cluster_id = @cluster_id AND month = @month)
{{total_groups}}
 UNION ALL
{{total_columns}}
  FROM charge_sums
 WHERE EXISTS (SELECT FROM pending_charge_sums WHERE cluster_id = @cluster_id AND month = @month)
{{total_groups}}
