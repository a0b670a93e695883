#!/usr/bin/env bash
# If IC-NB restarts with an empty database (a lost disk, or a container without its volume), ovn-ic deletes
# the transit switches in every zone, including the ports that operators created on them. Recreating the
# transit switches does not restore the ports.
#
# Seen: OVN 23.03.1 (Debian 12); 26.03.1 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN" "ovn-ic=$OVN" "ovn-ic-db=$OVN"

schemas=$work/root/usr/share/ovn
serve icnb "$schemas/ovn-ic-nb.ovsschema"
server=${pids[-1]}
serve icsb "$schemas/ovn-ic-sb.ovsschema"
serve nb "$schemas/ovn-nb.ovsschema"
serve sb "$schemas/ovn-sb.ovsschema"
export OVN_IC_NB_DB=unix:$work/icnb.sock OVN_NB_DB=unix:$work/nb.sock
ovn-ic-nbctl ts-add ts1
ovn-nbctl set NB_Global . name=az1
ovn-ic --ovnnb-db="$OVN_NB_DB" --ovnsb-db="unix:$work/sb.sock" --ic-nb-db="$OVN_IC_NB_DB" --ic-sb-db="unix:$work/icsb.sock" \
  --unixctl="$work/ic.ctl" -vconsole:off >/dev/null 2>&1 &
pids+=($!)
await ovn-nbctl lsp-add ts1 mine
ovn-nbctl lsp-list ts1 | cut -d' ' -f2 | expect '(mine)'

kill "$server"
await test ! -e "$work/icnb.sock"
rm "$work/icnb.db"
serve icnb "$schemas/ovn-ic-nb.ovsschema"
gone() { ! ovn-nbctl get Logical_Switch ts1 name >/dev/null 2>&1; }
await gone
ovn-ic-nbctl ts-add ts1
await ovn-nbctl get Logical_Switch ts1 name
ovn-nbctl lsp-list ts1 | wc -l | expect 0
