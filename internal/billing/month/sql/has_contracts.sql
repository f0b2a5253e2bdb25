-- Whether an Offering or an account has ever had terms. With @any_account, an account without terms counts too.
SELECT EXISTS (SELECT FROM billing_accounts
                WHERE cluster_id = @cluster_id AND (@any_account::boolean OR spec ?| ARRAY['discounts', 'minimum', 'credits']))
    OR EXISTS (SELECT FROM offerings WHERE cluster_id = @cluster_id AND spec @? '$.pricing.*[*].monthly')
    OR EXISTS (SELECT FROM reratings WHERE cluster_id = @cluster_id AND prices @? '$.offerings.*.*[*].monthly')
