-- The delivery, unless a user has canceled or resent it since it was read.
cluster_id = @cluster_id AND period = @period AND channel = @channel AND number = @number AND destination = @destination
AND resends = @resends AND state IN ('pending', 'failed')
