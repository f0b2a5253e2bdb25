DROP FUNCTION finops_refresh_summary();
