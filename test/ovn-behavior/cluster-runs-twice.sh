#!/usr/bin/env bash
# If a cluster's followers stall for longer than the election timer while the leader waits for them to accept
# a transaction, the server may execute the committed transaction again after the election. One `insert` then
# creates two rows, or fails with "constraint violation" against its own row. This is a race, so the script
# tries up to 30 times.
#
# Seen: ovsdb-server 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS"

cd "$work"
cat >schema <<'JSON'
{"name": "Test", "version": "1.0.0", "tables": {
  "Free": {"columns": {"name": {"type": "string"}}},
  "Unique": {"columns": {"name": {"type": "string"}}, "indexes": [["name"]]}}}
JSON
ovsdb-tool --election-timer=200 create-cluster a.db schema unix:a.raft
for member in a b c; do
  [[ $member == a ]] || ovsdb-tool join-cluster $member.db Test unix:$member.raft unix:a.raft
  ovsdb-server $member.db --remote=punix:$member.sock --unixctl=$member.ctl >/dev/null 2>&1 &
  pids+=($!)
  await ovsdb-client --timeout=10 wait unix:$member.sock Test connected
done

# Sets `leader`, and sets `followers` to the followers' PIDs.
find_leader() {
  local index members=(a b c)
  leader= followers=()
  for index in 0 1 2; do
    if [[ $(ovs-appctl -t "$work/${members[index]}.ctl" cluster/status Test) == *"Role: leader"* ]]; then
      leader=${members[index]}
    else followers+=("${pids[index]}"); fi
  done
  ((${#followers[@]} == 2))
}

for table in Free Unique; do
  for try in {10..39}; do
    await find_leader
    kill -STOP "${followers[@]}"
    { sleep 1.5 && kill -CONT "${followers[@]}"; } &
    insert='{"op": "insert", "table": "'$table'", "row": {"name": "try'$try'"}}'
    answer=$(ovsdb-client --timeout=20 transact unix:$leader.sock "[\"Test\", $insert]")
    wait $!
    rows=$(ovsdb-client dump unix:$leader.sock Test $table _uuid name | grep -c try$try)
    seen="$(grep -o 'constraint violation' <<<"$answer" || echo done), rows: $rows"
    [[ $seen == "done, rows: 1" ]] || break
  done
  echo "$table: $seen"
done | expect 'Free: done, rows: 2
Unique: constraint violation, rows: 1'
