DROP TABLE restore_evidence;
