UPDATE idle_hours
   SET failures = failures + 1, last_error = @last_error, updated_at = @at
 WHERE cluster_id = @cluster_id AND hour = @hour AND amount_micros IS NULL;
