#!/bin/bash
# Stands in for the entrypoint of the official postgres image, for a user other than root.
set -euo pipefail

mkdir -p "$PGDATA"
chmod 700 "$PGDATA"
if [ ! -s "$PGDATA/PG_VERSION" ]; then
	password=$(mktemp) # The official one also needs /tmp, for a user without a name.
	echo "$POSTGRES_PASSWORD" >"$password"
	# shellcheck disable=SC2086 # The variable holds several arguments.
	initdb --username="$POSTGRES_USER" --pwfile="$password" --encoding=UTF8 ${POSTGRES_INITDB_ARGS:-}
	rm "$password"
	echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
	echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
	pg_ctl --options="-c listen_addresses=''" --wait start
	psql --username="$POSTGRES_USER" --dbname=postgres --no-password --command="CREATE DATABASE \"$POSTGRES_DB\""
	pg_ctl --mode=fast --wait stop
fi
exec "$@"
