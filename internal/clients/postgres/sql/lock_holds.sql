SELECT namespace FROM custom_doubts WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour AND held FOR UPDATE;
