#!/usr/bin/env bash
# A TCP request and its reply select the same member number in their ECMP groups. If two routers number their links
# differently, every connection therefore uses both links, and none survives the loss of one. The ports of a UDP
# packet do not affect the choice, so all UDP traffic between two hosts uses one member.
#
# Seen: OVN 23.03.1, Open vSwitch 3.1.0 (Debian 12), with the userspace datapath.
source "$(dirname "$0")/packages.bash"
fetch openvswitch-{common,switch}="$OVS" ovn-{common,central,host}="$OVN"
start_zone
start_chassis hv1

# vm1 sends the packets of both directions. vm2 and vm3 are the next hops of both ECMP groups.
ovn-nbctl lr-add lr1
for n in 1 2 3; do add_routed_vm "$n"; done
for prefix in 192.0.2.0/24 198.51.100.0/24; do
  for n in 2 3; do ovn-nbctl --ecmp lr-route-add lr1 "$prefix" "10.0.$n.2"; done
done
ovn-nbctl --timeout=60 --wait=hv sync
ovs-appctl revalidator/wait

# select_member tcp|udp SOURCE PORT DESTINATION PORT: sends a packet, and prints the number of the member that it uses.
select_member() {
  local -A numbers=([tcp]=6 [udp]=17)
  local vm group
  vm=$(find_receiver "ipv4(src=$2,dst=$4,proto=${numbers[$1]},tos=0,ttl=64,frag=no),$1(src=$3,dst=$5)")
  group=$(ovn-sbctl lflow-list lr1 | grep -F "ip4.dst == ${4%.*}.0/24" | sed -nE 's/.*reg8\[0\.\.15\] = ([0-9]+).*/\1/p')
  ovn-sbctl lflow-list lr1 | sed -nE "s/.*reg8\[0\.\.15\] == $group && reg8\[16\.\.31\] == ([0-9]+)\).*reg0 = 10\.0\.${vm#vm}\.2;.*/\1/p"
}

for protocol in tcp udp; do
  for port in {40001..40024}; do
    echo "$(select_member $protocol 192.0.2.1 "$port" 198.51.100.1 80) $(select_member $protocol 198.51.100.1 80 192.0.2.1 "$port")"
  done | awk -v protocol=$protocol '!seen[$1]++ { used++ } NF == 2 && $1 == $2 { same++ }
    END { print protocol ": members used: " used ", replies with the member of their request: " same " of " NR }'
done | expect 'tcp: members used: 2, replies with the member of their request: 24 of 24
udp: members used: 1, replies with the member of their request: 24 of 24'
