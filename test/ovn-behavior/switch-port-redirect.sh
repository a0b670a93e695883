#!/usr/bin/env bash
# If a distributed gateway port is on a switch without a localnet port, such as a transit switch, ovn-northd creates a
# second chassisredirect binding, for the switch port. The name after "cr-" is therefore not always a router port.
# Adding a localnet port removes that binding.
#
# Seen: OVN 25.03.0 (Debian 13).
source "$(dirname "$0")/packages.bash"
fetch_trixie
start_zone

list_redirects() {
  ovn-nbctl --timeout=60 --wait=sb sync
  ovn-sbctl --bare --columns=logical_port find Port_Binding type=chassisredirect | sort | xargs
}

ovn-nbctl lr-add lr1 -- lrp-add lr1 lr1-ts1 0a:00:00:00:00:01 169.254.100.1/24 -- lrp-set-gateway-chassis lr1-ts1 gw1
ovn-nbctl ls-add ts1 -- lsp-add ts1 ts1-lr1 \
  -- set Logical_Switch_Port ts1-lr1 type=router addresses=router options:router-port=lr1-ts1
list_redirects | expect "cr-lr1-ts1 cr-ts1-lr1"

ovn-nbctl lsp-add ts1 uplink -- set Logical_Switch_Port uplink type=localnet options:network_name=physnet
list_redirects | expect "cr-lr1-ts1"
