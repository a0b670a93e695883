#!/usr/bin/env bash
# Two routers of one zone share a switch without a localnet port, such as a transit switch, and each has a
# distributed gateway port on it. If the ports are on different chassis, the sender's chassis drops the packet
# instead of tunneling it to the receiver's chassis.
#
# Seen: OVN 23.03.1, Open vSwitch 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "openvswitch-switch=$OVS" "ovn-common=$OVN" "ovn-central=$OVN" "ovn-host=$OVN"
start_zone
start_chassis gw1

# connect ROUTER SWITCH MAC NETWORK
connect() {
  ovn-nbctl lrp-add "$1" "$1-$2" "$3" "$4" -- lsp-add "$2" "$2-$1" -- lsp-set-type "$2-$1" router \
    -- lsp-set-addresses "$2-$1" router -- lsp-set-options "$2-$1" "router-port=$1-$2"
}

ovn-nbctl ls-add ts1
for n in 1 2; do
  ovn-nbctl lr-add "lr$n" -- ls-add "ls$n" -- lsp-add "ls$n" "vm$n" -- lsp-set-addresses "vm$n" "0a:00:00:00:0$n:02 10.0.$n.2"
  connect "lr$n" "ls$n" "0a:00:00:00:0$n:01" "10.0.$n.1/24"
  connect "lr$n" ts1 "aa:aa:aa:aa:aa:0$n" "169.254.100.$n/24"
  ovn-nbctl lrp-set-gateway-chassis "lr$n-ts1" gw1
  ovs-vsctl add-port br-int "vm$n" -- set Interface "vm$n" "external_ids:iface-id=vm$n"
done
ovn-nbctl lr-route-add lr1 10.0.2.0/24 169.254.100.2
for port in vm1 vm2 cr-lr1-ts1 cr-lr2-ts1; do
  ovn-sbctl --timeout=30 wait-until Port_Binding "$port" 'chassis!=[]'
done

# Traces a packet from vm1 to vm2 through the flows of gw1, and prints where it is sent.
show_result() {
  local trace result=unknown
  ovn-nbctl --timeout=30 --wait=hv sync
  trace=$(ovs-appctl ofproto/trace br-int \
    in_port=vm1,udp,dl_src=0a:00:00:00:01:02,dl_dst=0a:00:00:00:01:01,nw_src=10.0.1.2,nw_dst=10.0.2.2,nw_ttl=64)
  [[ $trace != *"Datapath actions: drop" ]] || result=dropped
  [[ $trace != *"output:$(ovs-vsctl get Interface vm2 ofport)"$'\n'* ]] || result=delivered
  [[ $trace != *NXM_NX_TUN_METADATA0* ]] || result=tunneled
  echo "$1: $result"
}

{
  show_result "both ports on gw1"
  ovn-sbctl chassis-add gw2 geneve 192.0.2.2
  ovn-nbctl lrp-set-gateway-chassis lr2-ts1 gw2 -- lrp-del-gateway-chassis lr2-ts1 gw1
  ovn-sbctl --timeout=30 wait-until Port_Binding cr-lr2-ts1 'chassis=[]'
  ovn-sbctl lsp-bind cr-lr2-ts1 gw2
  show_result "receiver's port on gw2"
  # For comparison, a VM on gw2 is reached through the tunnel.
  ovn-sbctl lsp-unbind cr-lr2-ts1
  ovn-nbctl lrp-del-gateway-chassis lr2-ts1 gw2
  ovs-vsctl remove Interface vm2 external_ids iface-id
  ovn-sbctl --timeout=30 wait-until Port_Binding vm2 'chassis=[]'
  ovn-sbctl lsp-bind vm2 gw2
  show_result "no gateway port, VM on gw2"
} | expect "both ports on gw1: delivered
receiver's port on gw2: dropped
no gateway port, VM on gw2: tunneled"
