DROP INDEX stored_charge_sums_totals;
