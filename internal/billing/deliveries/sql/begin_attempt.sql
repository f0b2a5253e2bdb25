-- A mail counts as unconfirmed until its outcome is recorded, because the run may crash.
UPDATE deliveries SET attempts = attempts + 1, attempted_at = @now, unconfirmed = unconfirmed + (channel = 'mail')::int WHERE
{{same}}
