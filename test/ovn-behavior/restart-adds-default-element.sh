#!/usr/bin/env bash
# A set that cannot be empty has one element by default, such as 0. If an update replaces that default, the element
# returns when the database file is read again, as after a restart. The server logs the difference between the two
# values, but the reader takes a difference from the default as the new value.
#
# Seen: ovsdb-server 3.1.0 (Debian 12). 4.0 reads the original value.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS"

column='{"type": {"key": "integer", "min": 1, "max": "unlimited"}}'
echo "{\"name\": \"T\", \"version\": \"1.0.0\", \"tables\": {\"A\": {\"columns\": {\"n\": $column}}}}" >"$work/t.ovsschema"
serve t "$work/t.ovsschema"
ovsdb-client transact "unix:$work/t.sock" '["T", {"op": "insert", "table": "A", "row": {}}]' >/dev/null
ovsdb-client transact "unix:$work/t.sock" '["T", {"op": "update", "table": "A", "where": [], "row": {"n": ["set", [1, 2]]}}]' >/dev/null

select='["T", {"op": "select", "table": "A", "where": [], "columns": ["n"]}]'
echo "from the running server:"
ovsdb-client query "unix:$work/t.sock" "$select" | expect '[{"rows":[{"n":["set",[1,2]]}]}]'
echo "from its file:"
ovsdb-tool query "$work/t.db" "$select" | expect '[{"rows":[{"n":["set",[0,1,2]]}]}]'
