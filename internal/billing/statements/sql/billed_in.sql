a.billing_period >= @from AND a.billing_period < @to AND NOT
{{void_adjustment}}
