#!/usr/bin/env bash
# At every start, ovn-ctl converts a standalone database to the installed schema, which drops added tables even
# if the versions are equal. A clustered database is converted only if its version is older, so the same added
# table survives until the next upgrade. --db-ic-sb-schema selects another schema.
#
# Seen: ovn-ctl 23.03.1 with ovs-lib 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-ic-db=$OVN"

cd "$work"
export OVN_PKGDATADIR=$work/root/usr/share/ovn OVS_PKGDATADIR=$work/root/usr/share/openvswitch
export OVN_DBDIR=$work OVS_DBDIR=$work OVN_SYSCONFDIR=$work OVS_SYSCONFDIR=$work
export OVN_BINDIR=$work/root/usr/bin OVS_BINDIR=$work/root/usr/bin OVS_SBINDIR=$work/root/usr/sbin
sed -e '/"cksum"/d' -e 's/"tables": {/&"Added": {"columns": {"name": {"type": "string"}}, "isRoot": true},/' \
  "$OVN_PKGDATADIR/ovn-ic-sb.ovsschema" >extended

# Starts the server with ovn-ctl, reports whether the added table exists, and stops the server.
start() {
  local label=$1
  shift
  "$OVN_PKGDATADIR/scripts/ovn-ctl" --db-ic-sb-file="$work/db" "$@" start_ic_sb_ovsdb >>ctl.log 2>&1
  local tables
  tables=$(ovsdb-client list-tables "unix:$work/ovn_ic_sb_db.sock" OVN_IC_Southbound)
  [[ $tables == *Added* ]] && echo "$label: kept" || echo "$label: dropped"
  ovs-appctl -t "$work/ovn_ic_sb_db.ctl" exit
  await test ! -e ovn_ic_sb_db.pid
  rm db
}

{
  ovsdb-tool create db extended
  start standalone
  ovsdb-tool create db extended
  start "standalone with the option" --db-ic-sb-schema="$work/extended"
  ovsdb-tool create-cluster db extended "unix:$work/raft"
  start clustered --db-ic-sb-cluster-local-addr=127.0.0.1
  sed 's/"version": "[0-9.]*"/"version": "1.0.0"/' extended >older
  ovsdb-tool create-cluster db older "unix:$work/raft"
  start "clustered and older" --db-ic-sb-cluster-local-addr=127.0.0.1
} | expect 'standalone: dropped
standalone with the option: kept
clustered: kept
clustered and older: dropped'
