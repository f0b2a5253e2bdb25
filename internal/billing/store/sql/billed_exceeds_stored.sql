-- True if statements have billed more charges of a month than are stored. A late charge can create a dropped partition again.
SELECT billed.amount > 0
       AND billed.amount > coalesce((SELECT sum(amount_micros)
                                       FROM subscription_charges
                                      WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized), 0)
  FROM (SELECT coalesce(sum(exact_micros), 0) AS amount
          FROM statement_lines
         WHERE cluster_id = @cluster_id AND period = @from AND kind = 'charge') AS billed
