#!/usr/bin/env bash
# After `ovsdb-client convert`, a standalone server returns the new schema for `get_schema`, but
# Database.schema in `_Server` keeps the old one until a restart. Relays read that column, so they serve the
# old schema even if they start after the conversion. Cluster members and their relays show the new schema
# immediately.
#
# Seen: ovsdb-server 3.1.0 (Debian 12); 4.0.0 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS"

schema() {
  printf '{"name": "T", "version": "%s", "tables": {"A": {"columns": {"n": {"type": "integer"}}, "isRoot": true}}}\n' "$1"
}
schema 1.0.0 >"$work/old.ovsschema"
schema 2.0.0 >"$work/new.ovsschema"

# relay NAME SOURCE
relay() {
  ovsdb-server "relay:T:unix:$work/$2.sock" --remote="punix:$work/$1.sock" --unixctl="$work/$1.ctl" \
    --log-file="$work/$1.log" -vconsole:off >/dev/null 2>&1 &
  pids+=($!)
  await test -S "$work/$1.sock"
  ovsdb-client -vconsole:off wait "unix:$work/$1.sock" T connected
}
version() { ovsdb-client get-schema-version "unix:$work/$1.sock" T; }

serve alone "$work/old.ovsschema"
serve_cluster member "$work/old.ovsschema"

for source in alone member; do
  ovsdb-client -vconsole:off convert "unix:$work/$source.sock" "$work/new.ovsschema"
  relay "relay-of-$source" "$source"
  echo "$source: $(version "$source"), a relay started after that: $(version "relay-of-$source")"
done >"$work/seen"
expect 'alone: 2.0.0, a relay started after that: 1.0.0
member: 2.0.0, a relay started after that: 2.0.0' <"$work/seen"
