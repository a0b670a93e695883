#!/usr/bin/env bash
# A cluster accepts a new server at the address of an existing member, and keeps counting the old one. ovn-ctl
# joins a server whose file is missing, so a member that has lost its disk returns as a fourth member. All three
# servers then report that they are connected, but the cluster loses its quorum when any one of them stops.
#
# Seen: ovsdb-server 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS"
cd "$work"

echo '{"name": "T", "version": "1.0.0", "tables": {"A": {"columns": {"n": {"type": "integer"}}}}}' >schema
declare -A servers
start() {
  ovsdb-server "$1.db" --remote="punix:$work/$1.sock" --unixctl="$work/$1.ctl" -vconsole:off &
  pids+=($!) servers[$1]=$!
  ovsdb-client -vconsole:off --timeout=60 wait "unix:$work/$1.sock" T connected
}
join() {
  ovsdb-tool join-cluster "$1.db" T "unix:$work/$1.raft" "unix:$work/s1.raft"
  start "$1"
}
stop() { kill "${servers[$1]}" && { wait "${servers[$1]}" || true; }; }
status() { ovs-appctl -t "$work/s1.ctl" cluster/status T; }
has_members() { [[ $(status | grep -c ' at unix:') == "$1" ]]; }
has_no_quorum() { status | grep -q 'Status: disconnected'; }

ovsdb-tool create-cluster s1.db schema "unix:$work/s1.raft"
start s1
join s2
join s3

stop s3
rm s3.db
join s3
await has_members 4
echo "members at the address of s3: $(status | grep -c ' at unix:.*/s3.raft')" >seen

stop s2
await has_no_quorum
echo "with two of three servers running: no quorum" >>seen
expect 'members at the address of s3: 2
with two of three servers running: no quorum' <seen
