#!/usr/bin/env bash
# With `NB_Global.options:default_acl_drop=true`, a packet needs two `from-lport` ACLs: one before load
# balancing, and one with `options:apply-after-lb=true`. A packet allowed by the first is dropped in the
# second stage, even if the switch has no load balancer and no ACL for that stage.
#
# Seen: OVN 23.03.1 (Debian 12); 26.03.1 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

start_zone

ovn-nbctl set NB_Global . options:default_acl_drop=true -- ls-add sw1 \
  -- lsp-add sw1 vm1 -- lsp-set-addresses vm1 '00:00:00:00:00:01 10.0.0.1' \
  -- lsp-add sw1 vm2 -- lsp-set-addresses vm2 '00:00:00:00:00:02 10.0.0.2' \
  -- acl-add sw1 from-lport 1000 'inport == "vm1"' allow -- acl-add sw1 to-lport 1000 'outport == "vm2"' allow
ovn-nbctl --wait=sb sync

# ovn-trace reads flows as ovn-controller does.
trace() {
  ovn-trace sw1 'inport == "vm1" && eth.src == 00:00:00:00:00:01 && eth.dst == 00:00:00:00:00:02 && ip4.src == 10.0.0.1 && ip4.dst == 10.0.0.2 && ip.ttl == 64' "$@"
}
echo "allowed by an ACL on each side:"
trace | grep -oE 'ls_in_acl_after_lb|output to "vm2"' | expect 'ls_in_acl_after_lb'

ovn-nbctl --apply-after-lb acl-add sw1 from-lport 1000 'inport == "vm1"' allow
ovn-nbctl --wait=sb sync
echo "and by one more that applies after load balancing:"
trace | grep -oE 'output to "vm2"' | expect 'output to "vm2"'
