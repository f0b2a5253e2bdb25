#!/bin/bash
# Usage: postgres-layer.sh MAJOR FILE
# Writes a tar file with the host's Debian packages of PostgreSQL in the layout of the official image.
set -euo pipefail

major=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

programs=(/usr/lib/postgresql/"$major"/bin/{postgres,initdb,pg_ctl,psql,pg_dump,pg_isready} /bin/{bash,sh,mkdir,chmod,mktemp,rm})
modules=(/usr/lib/postgresql/"$major"/lib/{plpgsql,dict_snowball}.so)
mapfile -t libraries < <(ldd "${programs[@]}" | grep -oE '/[^ ]+\.so[^ :]*' | sort -u)
cp -RL --parents "${programs[@]}" "${modules[@]}" "${libraries[@]}" /usr/share/postgresql/"$major"/{*.*,timezonesets,tsearch_data} "$root"
mkdir -p "$root"/usr/share/postgresql/"$major"/extension "$root"/{etc,tmp,run/postgresql,var/lib/postgresql/data}
cp /usr/share/postgresql/"$major"/extension/plpgsql* "$root"/usr/share/postgresql/"$major"/extension
cp -R /usr/share/zoneinfo "$root"/usr/share
ln -s /run "$root"/var/run
install -D "$(dirname "$0")/postgres-entrypoint.sh" "$root"/usr/local/bin/docker-entrypoint.sh
echo 'postgres:x:999:999::/var/lib/postgresql:/bin/bash' >"$root"/etc/passwd
echo 'postgres:x:999:' >"$root"/etc/group
chmod -R a+rX "$root"
tar -C "$root" -cf "$2" .
