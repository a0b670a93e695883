#!/usr/bin/env bash
# A change to NB_Global.external_ids makes ovn-northd recompute all logical flows, although ovn-northd does not use
# that column. A tool that stores a heartbeat there causes one full recompute for each write.
#
# Seen: OVN 23.03.1, Open vSwitch 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"
start_zone
ovn-nbctl --timeout=60 --wait=sb ls-add ls1

count_recomputes() {
  ovn-appctl -t "$work"/ovn-northd.*.ctl inc-engine/show-stats | grep -A 1 -x 'Node: lflow' | grep -oE '[0-9]+$'
}

# Prints whether a command causes a recompute. A request of nb_cfg would cause one too, so this function sleeps.
report() {
  sleep 2
  local before
  before=$(count_recomputes)
  "${@:2}" >/dev/null
  sleep 2
  if (($(count_recomputes) > before)); then echo "$1: recompute"; else echo "$1: no recompute"; fi
}

{
  report "read" ovn-nbctl get NB_Global . external_ids
  report "write" ovn-nbctl set NB_Global . external_ids:heartbeat=1
} | expect 'read: no recompute
write: recompute'
