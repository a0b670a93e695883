#!/usr/bin/env bash
# If a router has two gateway ports, ovn-northd 23.03.1 serves its load balancers only on the port with the lower UUID.
# Adding a gateway port, for example on a transit switch, can therefore remove a VIP from the existing port.
#
# Seen: OVN 23.03.1 (Debian 12). 25.03.0 (Debian 13) serves the VIP on both ports.
if [[ $# == 0 ]]; then "$0" bookworm && "$0" trixie; exit; fi
source "$(dirname "$0")/packages.bash"
if [[ $1 == trixie ]]; then fetch_trixie; else fetch openvswitch-common="$OVS" ovn-{common,central}="$OVN"; fi
start_zone

# add_gateway_port NAME N UUID: connects lr1 to a new switch through a gateway port in 10.0.N.0/24.
add_gateway_port() {
  ovn-nbctl -- --id="$3" create Logical_Router_Port name="$1" "mac=\"0a:00:00:00:00:0$2\"" networks="10.0.$2.1/24" \
    -- add Logical_Router lr1 ports "$3" >/dev/null
  ovn-nbctl --timeout=60 --wait=sb lrp-set-gateway-chassis "$1" gw1 -- ls-add "ls-$1" -- lsp-add "ls-$1" "$1-lr1" \
    -- lsp-set-type "$1-lr1" router -- lsp-set-addresses "$1-lr1" router -- lsp-set-options "$1-lr1" "router-port=$1"
}

# Prints the gateway ports that have a load balancing flow for the VIP.
list_serving_ports() {
  ovn-sbctl lflow-list lr1 | grep 'lr_in_dnat.*ct_lb' | sed -nE 's/.*is_chassis_resident\("cr-([a-z]+)"\).*/\1/p' | sort -u
}

ovn-nbctl lr-add lr1 -- lb-add web 192.0.2.10:80 10.0.9.2:80 -- lr-lb-add lr1 web
add_gateway_port external 1 88888888-8888-4888-8888-888888888888
{
  echo "one port:" $(list_serving_ports)
  for uuid in 00000000-0000-4000-8000-000000000000 ffffffff-ffff-4fff-8fff-ffffffffffff; do
    add_gateway_port transit 2 "$uuid"
    echo "second port with UUID ${uuid:0:4}:" $(list_serving_ports)
    ovn-nbctl --timeout=60 --wait=sb lrp-del transit -- ls-del ls-transit
  done
} >"$work/ports"
if [[ $1 == trixie ]]; then
  expect $'one port: external\nsecond port with UUID 0000: external transit\nsecond port with UUID ffff: external transit' <"$work/ports"
else
  expect $'one port: external\nsecond port with UUID 0000: transit\nsecond port with UUID ffff: external' <"$work/ports"
fi
