(@number::text = '' OR d.number = @number) AND (@period::timestamptz IS NULL OR d.period = @period)
AND (@channel::text = '' OR d.channel = @channel)
