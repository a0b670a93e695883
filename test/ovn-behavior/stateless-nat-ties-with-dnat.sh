#!/usr/bin/env bash
# If a DNAT rule and a stateless NAT rule of a distributed router have the same logical address, ovn-northd generates
# two flows for the replies that differ only in their actions. If ovn-controller installs the stateless rule's flow, a
# reply to the DNAT address leaves with the wrong source. ovn-nbctl accepts both rules.
#
# Seen: OVN 25.03.0 (Debian 13). With packets, 5 of 8 equal deployments lost the connection on 23.03.1, and 6 of 8 on 26.03.1.
source "$(dirname "$0")/packages.bash"
fetch_trixie
start_zone

ovn-nbctl lr-add lr1 -- lrp-add lr1 uplink 0a:00:00:00:00:01 192.0.2.1/24 -- lrp-set-gateway-chassis uplink gw1
ovn-nbctl lr-nat-add lr1 dnat 192.0.2.10 10.0.0.2
ovn-nbctl --timeout=60 --wait=sb --stateless lr-nat-add lr1 dnat_and_snat 192.0.2.20 10.0.0.2

flow='priority=100 , match=(ip && ip4.src == 10.0.0.2 && outport == "uplink" && is_chassis_resident("cr-uplink"))'
ovn-sbctl lflow-list lr1 | grep 'lr_out_undnat.*10\.0\.0\.2' | grep -o 'priority=.*' | tr -s ' ' | sort |
  expect "$flow, action=(ct_dnat;)"$'\n'"$flow, action=(next;)"
