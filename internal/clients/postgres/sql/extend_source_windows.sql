-- Moves the first hour of the given Subscriptions' staged sources back.
UPDATE usage_sources AS s
   SET first_window = least(s.first_window, earlier.first_window)
  FROM unnest(@indexes::integer[], @first_hours::timestamptz[]) AS earlier (subscription, first_window)
 WHERE s.subscription = earlier.subscription
   AND s.first_window < s.end_window;
