-- A success is recorded even if the delivery was canceled meanwhile. A resend stays pending.
UPDATE deliveries
   SET delivered_at = @now, error = '', failures = 0, unconfirmed = 0, state = CASE WHEN resends = @resends THEN 'delivered' ELSE state END
 WHERE cluster_id = @cluster_id AND period = @period AND channel = @channel AND number = @number AND destination = @destination
