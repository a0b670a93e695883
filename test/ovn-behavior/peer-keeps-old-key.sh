#!/usr/bin/env bash
# When the tunnel key of a switch port of type "router" changes, ovn-controller keeps the old key in the flow
# from the router to the switch until the next full recompute. This affects transit switches: northd assigns a
# key, and ovn-ic then requests the key from IC-SB. The old key often belongs to another zone's port, so
# packets are lost although all databases are correct.
#
# Seen: OVN 23.03.1, Open vSwitch 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "openvswitch-switch=$OVS" "ovn-common=$OVN" "ovn-central=$OVN" "ovn-host=$OVN"
start_zone
start_chassis hv1
ovs-vsctl add-port br-int vm1 -- set Interface vm1 external_ids:iface-id=vm1

ovn-nbctl lr-add lr1 -- lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:01 169.254.100.1/24 -- ls-add ts1 -- lsp-add ts1 vm1 \
  -- lsp-add ts1 ts1-lr1 -- lsp-set-type ts1-lr1 router -- lsp-set-addresses ts1-lr1 router \
  -- lsp-set-options ts1-lr1 router-port=lr1-ts1 requested-tnl-key=5
ovn-nbctl --timeout=60 wait-until Logical_Switch_Port vm1 up=true
installed() { ovn-nbctl --timeout=60 --wait=hv sync; }

# Prints the port's key in SB, and the key with which packets from the router enter the switch (register 14).
keys() {
  local cookie flow
  installed
  cookie=$(ovn-sbctl get Port_Binding lr1-ts1 _uuid | cut -c 1-8)
  flow=$(ovs-ofctl -O OpenFlow15 dump-flows br-int "table=65,cookie=0x$cookie/-1" | grep -o '0x[0-9a-f]*->reg14')
  echo "$1: SB $(ovn-sbctl get Port_Binding ts1-lr1 tunnel_key), flow $((${flow%->*}))"
}

{
  keys "at first"
  ovn-nbctl set Logical_Switch_Port ts1-lr1 options:requested-tnl-key=7
  keys "changed"
  ovn-appctl -t ovn-controller inc-engine/recompute
  keys "computed anew"
} | expect 'at first: SB 5, flow 5
changed: SB 7, flow 5
computed anew: SB 7, flow 7'
