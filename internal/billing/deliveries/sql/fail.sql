UPDATE deliveries SET state = 'failed', error = @error WHERE
{{same}}
