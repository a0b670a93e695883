#!/usr/bin/env bash
# The match `!ip4.mcast` is true for IPv6 packets, although `!(ip4.dst == 224.0.0.0/4)` is false for them. OVN adds
# the prerequisite `ip4` outside the negation of a comparison, but inside the negation of a predicate. An ACL that
# is meant to drop IPv4 unicast therefore also drops IPv6.
#
# Seen: OVN 23.03.1 (Debian 12).
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

start_zone

ovn-nbctl ls-add sw1 \
  -- lsp-add sw1 vm1 -- lsp-set-addresses vm1 '00:00:00:00:00:01 fd00::1' \
  -- lsp-add sw1 vm2 -- lsp-set-addresses vm2 '00:00:00:00:00:02 fd00::2'

# Traces an IPv6 packet through a drop ACL with the given match.
trace_with_acl() {
  local packet='inport == "vm1" && eth.src == 00:00:00:00:00:01 && eth.dst == 00:00:00:00:00:02' output
  ovn-nbctl acl-del sw1
  ovn-nbctl --wait=sb acl-add sw1 from-lport 1000 "$1" drop
  output=$(ovn-trace sw1 "$packet && ip6.src == fd00::1 && ip6.dst == fd00::2 && ip.ttl == 64 && udp")
  if [[ $output == *'output to "vm2"'* ]]; then echo delivered; else echo dropped; fi
}
echo "a negated comparison:"
trace_with_acl '!(ip4.dst == 224.0.0.0/4)' | expect delivered
echo "a negated predicate:"
trace_with_acl '!ip4.mcast' | expect dropped
