-- Whether an Offering or an account has ever had terms, or an account an amount of its own.
-- With @any_account, an account without terms counts too.
-- platform says the same of shared costs and cloud costs.
SELECT EXISTS (SELECT FROM billing_accounts
                WHERE cluster_id = @cluster_id AND (@any_account::boolean OR spec ?| ARRAY['discounts', 'surcharges', 'minimum', 'credits']))
    OR (EXISTS (SELECT FROM billing_accounts WHERE cluster_id = @cluster_id)
        AND EXISTS (SELECT FROM adjustments WHERE cluster_id = @cluster_id AND subscription_uid IS NULL))
    OR EXISTS (SELECT FROM offerings WHERE cluster_id = @cluster_id AND spec @? '$.pricing.*[*].monthly')
    OR EXISTS (SELECT FROM reratings WHERE cluster_id = @cluster_id AND prices @? '$.offerings.*.*[*].monthly') AS terms,
       EXISTS (SELECT FROM shared_costs WHERE cluster_id = @cluster_id)
    OR EXISTS (SELECT FROM offerings WHERE cluster_id = @cluster_id AND spec @? '$.pricing.cloudCosts') AS platform
