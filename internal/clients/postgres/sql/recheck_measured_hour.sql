UPDATE custom_meter_hours
   SET final_samples = @final_samples, doubt = CASE WHEN @unbilled THEN coalesce(doubt, 'late') ELSE doubt END
 WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour;
