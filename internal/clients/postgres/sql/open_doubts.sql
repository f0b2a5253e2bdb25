-- The doubts that a run can still change.
{{meter_doubts}}
   AND meter = @meter AND hour >= @first_hour AND (held OR cause = 'late')
 ORDER BY hour, namespace, class, cause;
