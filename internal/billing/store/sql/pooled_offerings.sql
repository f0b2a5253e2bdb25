-- The Offerings with monthly terms for a whole account. A spec is immutable.
SELECT DISTINCT uid::text
  FROM offerings
 WHERE cluster_id = @cluster_id AND spec @? '$.pricing.*[*].monthly ? (@.scope == "Account")'
