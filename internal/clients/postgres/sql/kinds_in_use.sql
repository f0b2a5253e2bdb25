SELECT EXISTS (SELECT FROM custom_meters WHERE cluster_id = @cluster_id) AS meters,
       EXISTS (SELECT FROM billing_accounts WHERE cluster_id = @cluster_id) AS accounts;
