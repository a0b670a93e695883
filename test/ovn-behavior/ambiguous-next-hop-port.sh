#!/usr/bin/env bash
# If the networks of two router ports contain the next hop of a static route, ovn-northd does not prefer the longer
# prefix. 23.03.1 uses the port with the lower UUID. On 25.03.0, the choice also depends on the port names.
#
# Seen: OVN 23.03.1 (Debian 12) and 25.03.0 (Debian 13). The choice of 26.03.1 depends on the names too.
if [[ $# == 0 ]]; then "$0" bookworm && "$0" trixie; exit; fi
source "$(dirname "$0")/packages.bash"
if [[ $1 == trixie ]]; then fetch_trixie; else fetch openvswitch-common="$OVS" ovn-{common,central}="$OVN"; fi
start_zone

narrow=88888888-8888-4888-8888-888888888888
ovn-nbctl -- --id=$narrow create Logical_Router_Port name=narrow 'mac="0a:00:00:00:00:01"' networks=169.254.100.1/24 \
  -- create Logical_Router name=lr1 ports=$narrow >/dev/null
ovn-nbctl lr-route-add lr1 192.0.2.0/24 169.254.100.2

# Adds a port with a /16 network, a name and a UUID, and prints the network of the port that the route uses.
choose() {
  ovn-nbctl --timeout=60 --wait=sb -- --id="$2" create Logical_Router_Port name="$1" 'mac="0a:00:00:00:00:02"' \
    networks=169.254.0.1/16 -- add Logical_Router lr1 ports "$2" >/dev/null
  if [[ $(ovn-sbctl lflow-list lr1) =~ 192\.0\.2\.0/24[^$'\n']*outport\ =\ \"narrow\" ]]; then echo /24; else echo /16; fi
  ovn-nbctl --timeout=60 --wait=sb lrp-del "$1"
}

for uuid in 00000000-0000-4000-8000-000000000000 ffffffff-ffff-4fff-8fff-ffffffffffff; do
  echo "UUID ${uuid:0:4}:" $(for name in aa lr1-lan wide lan; do choose "$name" "$uuid"; done)
done >"$work/choices"
if [[ $1 == trixie ]]; then
  expect $'UUID 0000: /16 /16 /16 /16\nUUID ffff: /16 /24 /16 /24' <"$work/choices"
else
  expect $'UUID 0000: /16 /16 /16 /16\nUUID ffff: /24 /24 /24 /24' <"$work/choices"
fi
