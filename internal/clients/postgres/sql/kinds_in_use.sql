SELECT EXISTS (SELECT FROM custom_meters WHERE cluster_id = @cluster_id) AS meters,
       EXISTS (SELECT FROM billing_accounts WHERE cluster_id = @cluster_id) AS accounts,
       EXISTS (SELECT FROM shared_costs WHERE cluster_id = @cluster_id) AS shared_costs,
       EXISTS (SELECT FROM cloud_deliveries WHERE cluster_id = @cluster_id) AS cloud_costs;
