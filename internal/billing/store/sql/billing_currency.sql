-- The currency of the last usage that was charged in [@from, @to). A month without any has that of the PriceBook that was
-- recorded last before its end, or else first. Without a PriceBook, it is that of most fees.
SELECT coalesce(
    (SELECT currency::text
       FROM charge_sums
      WHERE cluster_id = @cluster_id AND month = @from AND charge_source <> 'subscription' AND currency NOT IN ('', 'XXX')
      ORDER BY length(rtrim(hours::text, '0')) DESC, currency
      LIMIT 1),
    (SELECT currency::text FROM pricebooks WHERE cluster_id = @cluster_id AND first_seen_at < @to AND currency <> 'XXX' ORDER BY id DESC LIMIT 1),
    (SELECT currency::text FROM pricebooks WHERE cluster_id = @cluster_id AND currency <> 'XXX' ORDER BY id LIMIT 1),
    (SELECT currency::text
       FROM charge_sums
      WHERE cluster_id = @cluster_id AND month = @from AND currency NOT IN ('', 'XXX')
      GROUP BY currency
      ORDER BY count(*) DESC, currency
      LIMIT 1),
    'XXX')
