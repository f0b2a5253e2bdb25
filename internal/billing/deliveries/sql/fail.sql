UPDATE deliveries
   SET state = 'failed', error = @error, failures = failures + @backs_off::boolean::int,
       unconfirmed = greatest(unconfirmed - @not_sent::boolean::int, 0)
 WHERE
{{same}}
