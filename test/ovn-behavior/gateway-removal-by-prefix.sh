#!/usr/bin/env bash
# `ovn-nbctl lrp-del-gateway-chassis PORT gw10` removes the gateway `gw1`: any gateway whose name is a prefix
# of the argument matches. If the port has both gateways, the one whose row has the lower UUID is removed.
# `ha-chassis-group-remove-chassis` compares whole names.
#
# Seen: OVN 23.03.1 (Debian 12); 26.03.1 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

serve nb "$work/root/usr/share/ovn/ovn-nb.ovsschema"
export OVN_NB_DB=unix:$work/nb.sock
ovn-nbctl --version | sed -n 1p

ovn-nbctl lr-add lr1 -- lrp-add lr1 port1 00:00:00:00:00:01 10.0.0.1/24
gateways() { ovn-nbctl --bare --columns=chassis_name list Gateway_Chassis | xargs; }

# The port does not have gw10, but the command succeeds.
ovn-nbctl lrp-set-gateway-chassis port1 gw1 20
ovn-nbctl lrp-del-gateway-chassis port1 gw10
echo "gw1 without gw10: [$(gateways)]" | expect 'gw1 without gw10: []'

# The port has both, and the wrong one is removed.
first=00000000-0000-4000-8000-000000000001
second=00000000-0000-4000-8000-000000000002
ovn-nbctl -- --id=$first create Gateway_Chassis name=port1-gw1 chassis_name=gw1 priority=20 \
  -- --id=$second create Gateway_Chassis name=port1-gw10 chassis_name=gw10 priority=10 \
  -- set Logical_Router_Port port1 gateway_chassis=$first,$second >/dev/null
ovn-nbctl lrp-del-gateway-chassis port1 gw10
echo "gw1 and gw10 without gw10: [$(gateways)]" | expect 'gw1 and gw10 without gw10: [gw10]'
