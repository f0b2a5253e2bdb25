DROP TABLE deliveries, month_close_progress;
