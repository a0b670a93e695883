#!/usr/bin/env bash
# ovn-northd parses the keys of Load_Balancer.vips as socket addresses. It accepts an IPv6 VIP with a zone
# index (`%lo`, RFC 4007) if its host has that interface. The index makes the logical flow's match invalid, so
# no flow for the VIP is installed. The only symptom is a warning from each ovn-controller.
#
# Seen: OVN 23.03.1 (Debian 12). 26.03.1 parses the key the same way.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

start_zone

ovn-nbctl lr-add lr1 -- lrp-add lr1 p1 00:00:00:00:00:01 fd09::1/64 -- set Logical_Router lr1 options:chassis=none \
  -- --id=@lb create Load_Balancer name=lb1 protocol=tcp 'vips={"[fd00::24%lo]:80"="[fd09::5]:80"}' \
  -- add Logical_Router lr1 load_balancer @lb >/dev/null
ovn-nbctl --wait=sb sync

ovn-sbctl lflow-list lr1 | grep -oE 'ip6\.dst == fd00::24[^)]*' | sort -u | expect 'ip6.dst == fd00::24%lo
ip6.dst == fd00::24%lo && tcp && tcp.dst == 80'
# ovn-trace reads flows as ovn-controller does.
ovn-trace lr1 'inport == "p1" && ip6.dst == fd00::24' 2>&1 | grep -oE 'WARN.ip && ip6.*' | expect \
  "WARN|ip && ip6.dst == fd00::24%lo: parsing expression failed (Invalid character \`%' in input.)"
