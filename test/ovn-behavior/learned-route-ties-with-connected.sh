#!/usr/bin/env bash
# A connected network normally takes precedence over a route with the same prefix. A route that ovn-ic learns
# from another zone's connected network has `options:origin=connected`, and ovn-northd gives it the same
# priority as the router's own network. The two logical flows have the same match, so either can win. If two
# zones use the same external subnet, traffic for the local uplink can be sent to the other zone.
#
# Seen: OVN 23.03.1 (Debian 12). In 26.03.1 both flows have priority 198.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"
start_zone

ovn-nbctl lr-add lr1 \
  -- lrp-add lr1 uplink 00:00:00:00:00:01 198.51.100.1/24 \
  -- lrp-add lr1 transit 00:00:00:00:00:02 169.254.100.1/24 \
  -- lr-route-add lr1 198.51.100.0/24 169.254.100.2

# Prints the priority and the output port of each flow for the prefix.
list_flows() {
  ovn-nbctl --wait=sb set Logical_Router_Static_Route \
    "$(ovn-nbctl --bare --columns=_uuid list Logical_Router_Static_Route)" "options:origin=$1"
  ovn-sbctl lflow-list lr1 | grep 'lr_in_ip_routing .*ip4.dst == 198.51.100.0/24' |
    sed -E "s/.*priority=([0-9]+).*outport = \"([a-z]+)\".*/origin $1: priority \1 to \2/" | sort
}
{ list_flows static; list_flows connected; } | expect 'origin static: priority 73 to transit
origin static: priority 74 to uplink
origin connected: priority 74 to transit
origin connected: priority 74 to uplink'
