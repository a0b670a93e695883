#!/usr/bin/env bash
# When a distributed gateway port gets its first standby chassis, the active chassis releases the port, although it
# has the highest priority. It claims the port again only when one of its BFD sessions is up. If no other chassis
# responds, the port stays unbound, so adding a standby that is down stops a port that worked.
#
# Seen: OVN 23.03.1, Open vSwitch 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "openvswitch-switch=$OVS" "ovn-common=$OVN" "ovn-central=$OVN" "ovn-host=$OVN"
start_zone
start_chassis gw1

ovn-sbctl chassis-add gw2 geneve 192.0.2.2
ovn-nbctl lr-add lr1 -- lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:01 169.254.100.1/24 -- ls-add ts1 \
  -- lsp-add ts1 ts1-lr1 -- lsp-set-type ts1-lr1 router -- lsp-set-addresses ts1-lr1 router \
  -- lsp-set-options ts1-lr1 router-port=lr1-ts1 -- lrp-set-gateway-chassis lr1-ts1 gw1 20

# Waits until the port's chassis column meets a condition, and prints the name of the chassis.
show_chassis() {
  local chassis
  ovn-sbctl --timeout=30 wait-until Port_Binding cr-lr1-ts1 "$2"
  chassis=$(ovn-sbctl --bare --columns=chassis list Port_Binding cr-lr1-ts1)
  [[ -z $chassis ]] || chassis=$(ovn-sbctl get Chassis "$chassis" name)
  echo "$1: ${chassis:-unbound}"
}

{
  show_chassis "one gateway" 'chassis!=[]'
  ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw2 10
  show_chassis "standby added" 'chassis=[]'
  sleep 10
  show_chassis "10 s later" 'chassis=[]'
  ovn-nbctl lrp-del-gateway-chassis lr1-ts1 gw2
  show_chassis "standby removed" 'chassis!=[]'
} | expect 'one gateway: gw1
standby added: unbound
10 s later: unbound
standby removed: gw1'
