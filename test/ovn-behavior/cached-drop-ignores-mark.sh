#!/usr/bin/env bash
# The userspace datapath selects a tunnel route by pkt_mark, but the flow that it caches does not match on the mark.
# After a recirculation, marked and unmarked packets therefore share one flow. If a marked packet comes first and has
# no route, the unmarked packets are dropped too. In OVN, a router policy with pkt_mark followed by SNAT causes this.
#
# Seen: Open vSwitch 3.1.0 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "openvswitch-switch=$OVS"

serve db "$work/root/usr/share/openvswitch/vswitch.ovsschema"
ovs-vsctl --no-wait init
"$work/root/usr/lib/openvswitch-switch/ovs-vswitchd" --pidfile --enable-dummy=system --disable-system --disable-system-route \
  -vconsole:off >/dev/null 2>&1 &
pids+=($!)
ovs-vsctl --timeout=60 add-br br-phys -- set Bridge br-phys datapath_type=dummy -- add-port br-phys wire \
  -- add-br br-int -- set Bridge br-int datapath_type=dummy fail_mode=secure -- add-port br-int vm \
  -- add-port br-int tunnel -- set Interface tunnel type=geneve options:remote_ip=192.0.2.2
{
  ovs-appctl netdev-dummy/ip4addr br-phys 192.0.2.1/24
  ovs-appctl ovs/route/add 192.0.2.0/24 br-phys
  ovs-appctl tnl/neigh/set br-phys 192.0.2.2 02:00:00:00:00:02
} >/dev/null
ovs-ofctl add-flows br-int - <<'FLOWS'
priority=2,ip,nw_dst=10.0.2.3,actions=set_field:7->pkt_mark,resubmit(,1)
priority=1,ip,actions=resubmit(,1)
table=1,ip,actions=ct(table=2)
table=2,actions=output:tunnel
FLOWS

count() { ovs-ofctl dump-ports "$1" "$2" | grep -oP "$3 pkts=\K\d+"; }
has_received() { (($(count br-int vm rx) > $1)); }

# Sends one packet, and prints how many packets reach the underlay.
send() {
  local received sent
  received=$(count br-int vm rx) sent=$(count br-phys wire tx)
  ovs-appctl netdev-dummy/receive vm "eth(src=02:00:00:00:01:01,dst=02:00:00:00:01:02),eth_type(0x0800),\
ipv4(src=10.0.1.2,dst=$2,proto=17,tos=0,ttl=64,frag=no),udp(src=1000,dst=80)"
  await has_received "$received"
  echo "$1: $(($(count br-phys wire tx) - sent))"
}

{
  send "marked" 10.0.2.3
  send "unmarked" 10.0.2.2
  ovs-appctl revalidator/purge
  send "unmarked, empty cache" 10.0.2.2
} | expect 'marked: 0
unmarked: 0
unmarked, empty cache: 1'
