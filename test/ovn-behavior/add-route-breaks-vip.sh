#!/usr/bin/env bash
# According to ovn-nb(5), `Load_Balancer.options:add_route=true` gives neighboring routers a route to the VIP and flows
# that resolve it, so that "no ARP request is required". But a distributed neighbor gets only the route, which
# overrides its working static route. It then sends an ARP request for the VIP. By default, the load balancer's
# router does not answer for a VIP outside its networks, so the option makes a working VIP unreachable.
#
# Seen: OVN 23.03.1 (Debian 12). 26.03.1 adds the same route if the load balancer is on a gateway router.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

start_zone

# Usage: connect ROUTER SWITCH MAC NETWORK
connect() {
  ovn-nbctl --may-exist ls-add "$2" -- lrp-add "$1" "$1-$2" "$3" "$4" -- lsp-add "$2" "$2-$1" \
    -- set Logical_Switch_Port "$2-$1" type=router addresses=router "options:router-port=$1-$2"
}
ovn-nbctl lr-add lr1 -- lr-add edge
connect lr1 clients 00:00:00:00:01:01 10.0.1.1/24
connect lr1 join 00:00:00:00:00:01 100.64.0.1/24
connect edge join 00:00:00:00:00:02 100.64.0.2/24
connect edge servers 00:00:00:00:02:01 10.0.2.1/24
ovn-nbctl --wait=sb lrp-set-gateway-chassis edge-join gw1 -- lr-route-add lr1 192.0.2.0/24 100.64.0.2 \
  -- lsp-add servers backend -- lsp-set-addresses backend '00:00:00:00:02:02 10.0.2.2' \
  -- lb-add lb1 192.0.2.1 10.0.2.2 -- lr-lb-add edge lb1

# Prints the deliveries to the backend, and the ARP requests and replies.
trace() {
  ovn-trace --ct=new --ct=new lr1 'inport == "lr1-clients" && eth.dst == 00:00:00:00:01:01 && ip4.src == 10.0.1.2 && ip4.dst == 192.0.2.1 && ip.ttl == 64' |
    grep -oE 'output to "backend"|arp\.op = [12]' | sort -u
}
echo "without the option, the packet arrives:"
trace | expect 'output to "backend"'

ovn-nbctl --wait=sb set Load_Balancer lb1 options:add_route=true
echo "with add_route=true, lr1 sends an ARP request (1) that gets no reply (2):"
trace | expect 'arp.op = 1'

ovn-nbctl --wait=sb set Load_Balancer lb1 options:neighbor_responder=all
echo "the reply needs neighbor_responder=all:"
trace | expect $'arp.op = 1\narp.op = 2'
