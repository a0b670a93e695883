#!/usr/bin/env bash
# According to ovn-nb(5), `NB_Global.options:default_acl_drop=true` applies to switches with ACLs. But a
# switch with a load balancer and no ACLs drops all new connections from its VMs, even if the VIP is unused.
#
# Seen: OVN 23.03.1 (Debian 12). 26.03.1 forwards the packets.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

start_zone

ovn-nbctl set NB_Global . options:default_acl_drop=true -- ls-add sw1 \
  -- lsp-add sw1 vm1 -- lsp-set-addresses vm1 '00:00:00:00:00:01 10.0.0.1' \
  -- lsp-add sw1 vm2 -- lsp-set-addresses vm2 '00:00:00:00:00:02 10.0.0.2'
ovn-nbctl --wait=sb sync

trace() {
  ovn-trace --ct=new sw1 'inport == "vm1" && eth.src == 00:00:00:00:00:01 && eth.dst == 00:00:00:00:00:02 && ip4.src == 10.0.0.1 && ip4.dst == 10.0.0.2 && ip.ttl == 64'
}
echo "without ACLs:"
trace | grep -oE 'ip && !ct.est|output to "vm2"' | expect 'output to "vm2"'

ovn-nbctl lb-add lb1 192.0.2.1 10.0.0.2 -- ls-lb-add sw1 lb1
ovn-nbctl --wait=sb sync
echo "and with a load balancer for 192.0.2.1:"
trace | grep -oE 'ls_in_acl |ip && !ct.est|output to "vm2"' | expect $'ls_in_acl \nip && !ct.est'
