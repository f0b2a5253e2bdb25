DROP VIEW partition_spans;
