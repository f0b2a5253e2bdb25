SELECT EXISTS (SELECT FROM billing_accounts WHERE cluster_id = @cluster_id)
    OR EXISTS (SELECT FROM offerings WHERE cluster_id = @cluster_id AND spec @? '$.pricing.*[*].monthly')
    OR EXISTS (SELECT FROM reratings WHERE cluster_id = @cluster_id AND prices @? '$.offerings.*.*[*].monthly')
