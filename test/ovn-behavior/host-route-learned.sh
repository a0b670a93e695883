#!/usr/bin/env bash
# A router normally does not learn a prefix for which it has a static route. This fails for host routes:
# `ovn-nbctl lr-route-add` stores `192.0.2.5/32` as `192.0.2.5`, and ovn-ic compares that string with one that
# includes the length. If two zones each have a route to a local instance of a service, half of the traffic
# goes to the other zone.
#
# Seen: OVN 23.03.1 (Debian 12); 26.03.1 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN" "ovn-ic=$OVN" "ovn-ic-db=$OVN"

schemas=$work/root/usr/share/ovn
serve icnb "$schemas/ovn-ic-nb.ovsschema"
serve icsb "$schemas/ovn-ic-sb.ovsschema"
export OVN_IC_NB_DB=unix:$work/icnb.sock OVN_IC_SB_DB=unix:$work/icsb.sock
ovn-ic-nbctl ts-add ts1

# Starts the databases and daemons of zone N.
zone() {
  local program options
  serve "nb$1" "$schemas/ovn-nb.ovsschema"
  serve "sb$1" "$schemas/ovn-sb.ovsschema"
  use "$1"
  ovn-nbctl set NB_Global . "name=az$1" options:ic-route-adv=true options:ic-route-learn=true
  for program in ovn-northd ovn-ic; do
    options=(--ovnnb-db="$OVN_NB_DB" --ovnsb-db="$OVN_SB_DB" --unixctl="$work/$program$1.ctl" --log-file="$work/$program$1.log")
    [[ $program == ovn-northd ]] || options+=(--ic-nb-db="$OVN_IC_NB_DB" --ic-sb-db="$OVN_IC_SB_DB")
    "$program" "${options[@]}" -vconsole:off >/dev/null 2>&1 &
    pids+=($!)
  done
  await ovn-nbctl --columns=name list Logical_Switch ts1
  ovn-nbctl lr-add lr1 -- lrp-add lr1 lan "00:00:00:00:0$1:01" "10.0.$1.1/24" \
    -- lrp-add lr1 wan "00:00:00:00:0$1:02" "169.254.100.$1/24" \
    -- lsp-add ts1 "ts1-az$1" -- lsp-set-type "ts1-az$1" router -- lsp-set-addresses "ts1-az$1" router \
    -- lsp-set-options "ts1-az$1" router-port=wan \
    -- lr-route-add lr1 198.51.100.0/24 "10.0.$1.9" \
    -- lr-route-add lr1 192.0.2.5/32 "10.0.$1.9"
}
use() { export OVN_NB_DB=unix:$work/nb$1.sock OVN_SB_DB=unix:$work/sb$1.sock; }
zone 1
zone 2

use 1
learned() { ovn-nbctl lr-route-list lr1 | grep -c learned | grep -qx "$1"; }
await learned 2
ovn-nbctl lr-route-list lr1 | tr -s ' ' | grep -E '^ (192.0.2.5|198.51.100.0)' | expect ' 192.0.2.5 10.0.1.9 dst-ip ecmp
 192.0.2.5 169.254.100.2 dst-ip (learned) ecmp
 198.51.100.0/24 10.0.1.9 dst-ip'
