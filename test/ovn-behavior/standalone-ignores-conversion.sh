#!/usr/bin/env bash
# `ovsdb-tool cluster-to-standalone` takes the schema from the cluster's last snapshot, and ignores a later
# conversion in the log. It exits 0, but the file that it writes cannot be read if a row uses a new table. The
# recovery of a cluster that has lost its quorum then fails. A compaction after the conversion avoids this.
#
# Seen: ovsdb-tool 3.1.0 (Debian 12). 3.5.0 (Debian 13) converts the same file correctly.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS"

table='{"columns": {"n": {"type": "integer"}}, "isRoot": true}'
echo "{\"name\": \"T\", \"version\": \"1.0.0\", \"tables\": {\"A\": $table}}" >"$work/old.ovsschema"
echo "{\"name\": \"T\", \"version\": \"2.0.0\", \"tables\": {\"A\": $table, \"B\": $table}}" >"$work/new.ovsschema"

serve_cluster member "$work/old.ovsschema"
server=unix:$work/member.sock
ovsdb-client -vconsole:off convert "$server" "$work/new.ovsschema"
ovsdb-client transact "$server" '["T", {"op": "insert", "table": "B", "row": {"n": 1}}]' >/dev/null

# recover NAME: converts a copy of the member's file, and tries to create a new cluster from the result.
recover() {
  cp "$work/member.db" "$work/$1.copy"
  ovsdb-tool cluster-to-standalone "$work/$1.db" "$work/$1.copy"
  local result=created
  ovsdb-tool create-cluster "$work/$1.cluster" "$work/$1.db" unix:raft.sock 2>"$work/error" ||
    result=$(grep -o 'unknown table.*' "$work/error")
  echo "$1: schema $(ovsdb-tool db-version "$work/$1.db"), $result"
}

{
  recover converted
  ovs-appctl -t "$work/member.ctl" ovsdb-server/compact
  recover compacted
} >"$work/seen"
expect 'converted: schema 1.0.0, unknown table: No table named B.
compacted: schema 2.0.0, created' <"$work/seen"
