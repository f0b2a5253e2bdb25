-- Continues a SELECT list: the rows of `billable` with the part of each that counts.
  FROM billable
 CROSS JOIN LATERAL (SELECT CASE WHEN span = whole THEN 1 ELSE span END) AS part (weight)
 -- A request is averaged over the row's own interval, even if the usage is averaged over the hour.
 CROSS JOIN LATERAL (SELECT cpu_core_usage_avg * (CASE WHEN cpu_over_window THEN 3600 ELSE whole END * weight),
                            cpu_core_request_avg * (whole * weight)) AS cpu (used, requested)
 WHERE span > 0 -- Skip rows that are outside the active period or have no duration.
