#!/usr/bin/env bash
# A cluster logs a schema conversion as the new schema without data, and all rows stay. According to ovsdb(5), an
# entry with a schema replaces the contents of the database, so a reader that follows the manual finds no rows.
#
# Seen: ovsdb-server 3.5.0 (Debian 13); 4.0 does the same.
source "$(dirname "$0")/packages.bash"
fetch_trixie

table='{"columns": {"n": {"type": "integer"}}, "isRoot": true}'
echo "{\"name\": \"T\", \"version\": \"1.0.0\", \"tables\": {\"A\": $table}}" >"$work/old.ovsschema"
echo "{\"name\": \"T\", \"version\": \"2.0.0\", \"tables\": {\"A\": $table, \"B\": $table}}" >"$work/new.ovsschema"

serve_cluster member "$work/old.ovsschema"
server=unix:$work/member.sock
ovsdb-client transact "$server" '["T", {"op": "insert", "table": "A", "row": {"n": 7}}]' >/dev/null
ovsdb-client -vconsole:off convert "$server" "$work/new.ovsschema"

echo "the end of the [schema, data] pair in the log:"
grep -F '"2.0.0"' "$work/member.db" | grep -oF '},null]' | expect '},null]'
echo "the rows after the conversion:"
ovsdb-client query "$server" '["T", {"op": "select", "table": "A", "where": [], "columns": ["n"]}]' |
  expect '[{"rows":[{"n":7}]}]'
