SELECT uid::text, account_uid::text FROM ({{subscription_accounts}}) AS accounts
