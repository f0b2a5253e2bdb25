-- Deletes provisional charges that the run no longer produces: the usage disappeared, or the Subscription was deactivated
-- before that hour. Subscriptions outside the batch have no staged window and are unaffected.
DELETE FROM subscription_charges AS c
 USING staged_windows AS w
 WHERE c.cluster_id = @cluster_id
   AND c.subscription_uid = w.subscription_uid
   AND c.window_start >= w.first_window
   AND c.window_start >= @first_window
   AND c.window_start < @end_window
   AND NOT c.finalized
   AND NOT EXISTS (SELECT
                     FROM staged_charges AS s
                    WHERE s.subscription_uid = c.subscription_uid
                      AND s.window_start = c.window_start
                      AND s.charge_source = c.charge_source);
