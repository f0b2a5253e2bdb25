DROP TABLE reratings, adjustments, statement_lines, statements, billing_cutoffs, billing_periods;
