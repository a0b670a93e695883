#!/usr/bin/env bash
# When routes are added to one router, ovn-northd can renumber the members of an unchanged ECMP group on another
# router. The packets of a connection keep their member number, so they move to the other next hop. The number of
# routes that causes the first swap varies between runs.
#
# Seen: OVN 25.03.0, Open vSwitch 3.5.0 (Debian 13). The logical flows of 26.03.1 show the same swap; those of
# 23.03.1 do not.
source "$(dirname "$0")/packages.bash"
fetch_trixie
start_zone
start_chassis hv1

# vm1 is the client; vm2 and vm3 are the next hops.
ovn-nbctl lr-add lr1
for n in 1 2 3; do add_routed_vm "$n"; done
for n in 2 3; do ovn-nbctl --ecmp lr-route-add lr1 192.0.2.0/24 "10.0.$n.2"; done
# lr2 is not connected to lr1.
ovn-nbctl lr-add lr2 -- lrp-add lr2 lr2-port 0a:00:00:00:09:01 10.0.9.1/24

# Sends the same TCP packet each time, and prints the next hop of member 1 and the VM that receives the packet.
send_packet() {
  local member
  ovn-nbctl --timeout=60 --wait=hv sync
  ovs-appctl revalidator/wait
  member=$(ovn-sbctl lflow-list lr1 | sed -nE 's/.*reg8\[16\.\.31\] == 1\).*reg0 = ([0-9.]+).*/\1/p')
  echo "$member $(find_receiver 'ipv4(src=10.0.1.2,dst=192.0.2.1,proto=6,tos=0,ttl=64,frag=no),tcp(src=40000,dst=80),tcp_flags(ack)')"
}

# Counts the distinct values in the lines of `send_packet`.
summarize() {
  awk -v title="$1" '!members[$1]++ { m++ } !receivers[$2]++ { r++ }
    END { print title ": next hops of member 1: " m ", receivers of the packet: " r }'
}

{
  for n in {1..16}; do send_packet; done | summarize "no change"
  for n in {1..16}; do
    ovn-nbctl lr-route-add lr2 "10.9.$n.0/24" 10.0.9.2
    send_packet
  done | summarize "16 routes added to lr2"
} | expect 'no change: next hops of member 1: 1, receivers of the packet: 1
16 routes added to lr2: next hops of member 1: 2, receivers of the packet: 2'
