UPDATE deliveries SET attempts = attempts + 1, attempted_at = @now WHERE
{{same}}
