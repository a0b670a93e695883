/** Delivery on a switch: physical networks, gateway ports, linked switches and hosts without a port. */

import {
  acl,
  addAcls,
  addLoadBalancers,
  addNat,
  addNb,
  addRoutes,
  addSb,
  addSwitchPorts,
  combine,
  dropNb,
  nat,
  route,
  setNb,
  setRelease,
  setRouter,
  setSb,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import {
  addGatewayPort,
  addNeighborRouter,
  configureChassis,
  LOCALNET_PORT,
  moveVm,
  setVm,
  testTraces,
} from "./scenarios.ts";

const physical = (n: 1 | 2) => addSwitchPorts(n, `ls${n}`, LOCALNET_PORT);
const DISABLED_PORT = { ...LOCALNET_PORT, enabled: false };
const DISABLED_UPLINK = addSwitchPorts(2, "ls2", DISABLED_PORT);
const map = (n: 1 | 2, chassis: string, network: string) =>
  configureChassis(n, chassis, { "ovn-bridge-mappings": `first:br0,${network}:br1` });
const ALWAYS_TUNNEL = (n: 1 | 2) => setZoneOptions(n, { always_tunnel: "true" });
const BRIDGED = setNb(1, "Logical_Router_Port", "lr1-ts1", { options: { "redirect-type": "bridged" } });
const REDIRECTED_SWITCH_PORT = addSb(1, "Port_Binding", {
  logical_port: "cr-ls1-lr1",
  type: "chassisredirect",
  datapath: "ls1",
  tunnel_key: 5,
  chassis: "gw1",
});
const VIRTUAL_PORT = {
  name: "vip",
  type: "virtual",
  addresses: ["aa:aa:aa:aa:02:77 10.0.2.77"],
  options: { "virtual-ip": "10.0.2.77" },
};
const ARP_PROXY = setNb(2, "Logical_Switch_Port", "ls2-lr2", { options: { arp_proxy: "10.0.2.77" } });
const OTHER_MAC = setNb(1, "Logical_Switch_Port", "ls1-lr1", { addresses: ["aa:aa:aa:aa:01:99 10.0.1.1"] });
const NO_MULTICAST = setNb(1, "Logical_Switch_Port", "ts1-az2", { options: { receive_multicast: "false" } });
const FLOATING_IP = addNat(2, nat("dnat_and_snat", "169.254.100.50", "10.0.2.10"));

/** Moves vm2 to the switch `leaf`, which is linked to ls2. */
const LEAF = combine(
  addNb(
    2,
    "Logical_Switch_Port",
    { name: "down", type: "switch", peer: "up" },
    { name: "up", type: "switch", peer: "down" },
  ),
  setNb(2, "Logical_Switch", "ls2", { ports: ["ls2-lr2", "down"] }),
  addNb(2, "Logical_Switch", { name: "leaf", ports: ["up", "vm2"] }),
);
const onLeaf = (action: string) => addAcls(2, "leaf", acl("to", "ip4", action));

testTraces([
  ["a host on a physical network", [physical(2), map(2, "gw2", "phys")], "vm1 10.0.2.77", "leaves-ovn?"],
  [
    "a physical network and a chassis without published mappings",
    [physical(2)],
    "vm1 10.0.2.77",
    "leaves-ovn?",
  ],
  [
    "a physical network that the chassis lacks",
    [physical(2), map(2, "gw2", "physical")],
    "vm1 10.0.2.77",
    "no-bridge-mapping+leaves-ovn?",
  ],
  [
    "a physical network and a VM with unknown addresses",
    [physical(2), setVm(2, { addresses: ["unknown"] })],
    "vm1 10.0.2.77",
    "neighbor-unknown?",
  ],
  [
    "only a VM with unknown addresses",
    [setVm(2, { addresses: ["unknown"] })],
    "vm1 10.0.2.77",
    "neighbor-unknown?",
  ],
  [
    "a VM whose chassis lacks the sender's physical network",
    [physical(2), moveVm(2), map(2, "hv2", "other")],
    "vm1 vm2",
    "no-bridge-mapping",
  ],
  [
    "a VM whose chassis has the sender's physical network",
    [physical(2), moveVm(2), setSb(2, "Encap", "hv2", { type: "vxlan" })],
    "vm1 vm2",
    "ok",
  ],
  ["a disabled localnet port between two chassis", [DISABLED_UPLINK, moveVm(2)], "vm1 vm2", "port-disabled"],
  ["a disabled localnet port and a VM on the gateway", [DISABLED_UPLINK], "vm1 vm2", "ok"],
  [
    "a disabled localnet port and always_tunnel",
    [DISABLED_UPLINK, moveVm(2), ALWAYS_TUNNEL(2)],
    "vm1 vm2",
    "ok",
  ],
  [
    "a disabled localnet port for another physical network",
    [
      addSwitchPorts(2, "ls2", LOCALNET_PORT, {
        ...DISABLED_PORT,
        name: "spare",
        options: { network_name: "other" },
      }),
      moveVm(2),
    ],
    "vm1 vm2",
    "ok",
  ],
  [
    "a disabled localnet port, and an enabled one for a physical network that the sender lacks",
    [
      addSwitchPorts(2, "ls2", DISABLED_PORT, {
        ...LOCALNET_PORT,
        name: "spare",
        options: { network_name: "other" },
      }),
      moveVm(2),
      map(2, "gw2", "phys"),
    ],
    "vm1 vm2",
    "port-disabled",
  ],
  [
    "a physical network that both chassis lack",
    [physical(2), moveVm(2), map(2, "hv2", "other"), map(2, "gw2", "other")],
    "vm1 vm2",
    "ok",
  ],
  [
    "always_tunnel to a chassis without the physical network",
    [physical(2), moveVm(2), map(2, "hv2", "other"), ALWAYS_TUNNEL(2)],
    "vm1 vm2",
    "ok",
  ],
  ["a gateway port on the VM's chassis", [addGatewayPort(1)], "vm1 vm2", "ok"],
  ["a gateway port on another chassis", [addGatewayPort(1), moveVm(1)], "vm1 vm2", "no-localnet-port"],
  [
    "a gateway port whose switch port is redirected",
    [addGatewayPort(1), moveVm(1), REDIRECTED_SWITCH_PORT],
    "vm1 vm2",
    "ok",
  ],
  ["a gateway port behind a physical network", [addGatewayPort(1), moveVm(1), physical(1)], "vm1 vm2", "ok"],
  [
    "a gateway port behind a physical network that the VM's chassis lacks",
    [addGatewayPort(1), moveVm(1), physical(1), map(1, "hv1", "other"), ALWAYS_TUNNEL(1)],
    "vm1 vm2",
    "no-bridge-mapping",
  ],
  ["a bridged redirect on the gateway", [BRIDGED], "vm1 vm2", "ok"],
  ["a bridged redirect from a hypervisor", [BRIDGED, moveVm(1)], "vm1 vm2", "no-localnet-port"],
  ["a bridged redirect from an unknown chassis", [BRIDGED], "lr1 vm2", "unsupported?"],
  [
    "a bridged redirect with a localnet port",
    [BRIDGED, moveVm(1), addSwitchPorts(1, "ts1", LOCALNET_PORT), map(1, "gw1", "other")],
    "vm1 vm2",
    "unsupported?",
  ],
  [
    "an unclaimed virtual port",
    [addSwitchPorts(2, "ls2", VIRTUAL_PORT)],
    "vm1 10.0.2.77",
    "unsupported?+leaves-ovn?",
  ],
  [
    "a claimed virtual port",
    [
      addSwitchPorts(2, "ls2", VIRTUAL_PORT),
      addSb(2, "Port_Binding", { logical_port: "vip", datapath: "ls2", tunnel_key: 4, chassis: "gw2" }),
    ],
    "vm1 10.0.2.77",
    "leaves-ovn?",
  ],
  ["an ARP proxy and an unlisted address", [ARP_PROXY], "vm1 10.0.2.77", "unsupported?+neighbor-unknown?"],
  ["an ARP proxy and a listed address", [ARP_PROXY], "vm1 vm2", "ok"],
  [
    "a switch port without the router's MAC on 23.03",
    [OTHER_MAC, setRelease(1, "23.03.1")],
    "vm1 vm2",
    "router-mac-missing",
  ],
  ["a switch port without the router's MAC on 25.03", [OTHER_MAC, setRelease(1, "25.03.0")], "vm1 vm2", "ok"],
  ["receive_multicast=false and a listed next hop", [NO_MULTICAST], "vm1 vm2", "ok"],
  [
    "receive_multicast=false and a NAT address",
    [NO_MULTICAST, FLOATING_IP],
    "vm1 169.254.100.50",
    "dst=10.0.2.10 unsupported?",
  ],
  [
    "a stale binding and dynamic_neigh_routers, with a remote next hop",
    [
      setRouter(1, { options: { dynamic_neigh_routers: "true" } }),
      addSb(1, "MAC_Binding", { logical_port: "lr1-ts1", ip: "169.254.100.2", mac: "aa:aa:aa:aa:aa:99" }),
    ],
    "vm1 vm2",
    "ok",
  ],
  [
    "a VM outside the router's subnet",
    [setVm(1, { addresses: ["aa:aa:aa:aa:01:10 10.9.0.10"] })],
    "vm1 vm2",
    "no-router",
  ],
  ["a linked switch", [LEAF], "vm1 vm2", "ok", "ok"],
  [
    "a drop ACL on a linked switch",
    [LEAF, addAcls(2, "leaf", acl("to", 'outport == "vm2" && ip4', "drop"))],
    "vm1 vm2",
    "acl",
    "ok",
  ],
  [
    "stateful ACLs on a linked switch of 25.03",
    [LEAF, onLeaf("allow-related"), setRelease(2, "25.03.0")],
    "vm1 vm2",
    "ok",
    "unsupported?",
  ],
  [
    "stateful ACLs on a linked switch of 26.03",
    [LEAF, onLeaf("allow-related"), setRelease(2, "26.03.1")],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "only a load balancer on a linked switch of 25.03",
    [LEAF, addLoadBalancers(2, "leaf", {}), setRelease(2, "25.03.0")],
    "vm1 vm2",
    "ok",
    "ok",
  ],
]);

const VIA_VM = (nexthop: string, more = {}) => [
  addRoutes(1, route("172.16.0.0/24", "169.254.100.2")),
  addRoutes(2, route("172.16.0.0/24", nexthop, more)),
];
const ROUTED = "10.0.1.50%lr1 172.16.0.5%lr2";
const SECURE = setVm(2, { port_security: ["aa:aa:aa:aa:02:10 10.0.2.10"] });

testTraces([
  ["a network with a disabled VM", [setVm(2, { enabled: false })], "10.0.1.50%lr1 10.0.2.10%lr2", "ok", "ok"],
  ["a network behind a VM", VIA_VM("10.0.2.10"), ROUTED, "ok", "ok"],
  [
    "a network behind a disabled VM",
    [...VIA_VM("10.0.2.10"), setVm(2, { enabled: false })],
    ROUTED,
    "port-disabled",
  ],
  [
    "a network behind a stopped VM",
    [...VIA_VM("10.0.2.10"), setSb(2, "Port_Binding", "vm2", { chassis: null })],
    ROUTED,
    "port-not-bound",
  ],
  ["a network behind a VM with port security", [...VIA_VM("10.0.2.10"), SECURE], ROUTED, "port-security"],
  ["a network behind an unused address", [...VIA_VM("10.0.2.77"), SECURE], ROUTED, "no-neighbor"],
  ["a network behind a physical router", [...VIA_VM("10.0.2.77"), physical(2)], ROUTED, "ok"],
  [
    "a network behind a physical router outside the subnet",
    [...VIA_VM("10.9.0.1", { output_port: "lr2-ls1" }), physical(2)],
    ROUTED,
    "neighbor-unknown?",
  ],
  [
    "a network behind a VM outside the subnet",
    [
      ...VIA_VM("10.9.0.1", { output_port: "lr2-ls1" }),
      setVm(2, { addresses: ["aa:aa:aa:aa:02:10 10.9.0.1"] }),
    ],
    ROUTED,
    "unsupported?",
  ],
  [
    "a network behind a switch without VMs",
    [
      ...VIA_VM("10.0.2.77"),
      setNb(2, "Logical_Switch", "ls2", { ports: ["ls2-lr2"] }),
      dropNb(2, "Logical_Switch_Port", "vm2"),
    ],
    ROUTED,
    "ok",
  ],
]);

/** Applies SNAT, DNAT and stateful ACLs on gw1. */
const hairpin = (datapath: string, release: string, action = "allow-related") => [
  addNat(1, nat("dnat_and_snat", "169.254.100.50", "10.0.1.10")),
  addAcls(1, "ls1", acl("to", "ip4", action)),
  configureChassis(1, "gw1", { "datapath-type": datapath }),
  setRelease(1, release),
];
const [TO_SELF, TWICE] = ["vm1 169.254.100.50", "src=169.254.100.50 dst=10.0.1.10"];

testTraces([
  [
    "two translations and stateful ACLs in userspace",
    hairpin("netdev", "26.03.1"),
    TO_SELF,
    `${TWICE} unsupported?`,
  ],
  ["two translations and stateful ACLs in the kernel", hairpin("system", "26.03.1"), TO_SELF, `${TWICE} ok`],
  [
    "two translations and stateful ACLs in userspace on 23.03",
    hairpin("netdev", "23.03.1"),
    TO_SELF,
    `${TWICE} ok`,
  ],
  [
    "two translations and stateless ACLs in userspace",
    hairpin("netdev", "26.03.1", "allow"),
    TO_SELF,
    `${TWICE} ok`,
  ],
  [
    "two translations, stateful ACLs and a tunnel in userspace",
    [...hairpin("netdev", "26.03.1"), moveVm(1), configureChassis(1, "hv1", { "datapath-type": "netdev" })],
    TO_SELF,
    `${TWICE} ok`,
  ],
]);

const FLOATING = "vm1 169.254.100.50";
const STALE_BINDING = addSb(1, "MAC_Binding", {
  logical_port: "lr1-ts1",
  ip: "169.254.100.50",
  mac: "aa:aa:aa:aa:aa:99",
});
const staleNeighbor = (dynamic: string) => [
  addNeighborRouter(),
  addSb(1, "MAC_Binding", { logical_port: "lr1-ls1", ip: "10.0.1.3", mac: "aa:aa:aa:aa:aa:99" }),
  setRouter(1, { options: { dynamic_neigh_routers: dynamic } }),
];

testTraces([
  [
    "a stale binding next to a port with unknown addresses",
    [FLOATING_IP, STALE_BINDING, addSwitchPorts(1, "ts1", { name: "any", addresses: ["unknown"] })],
    FLOATING,
    "dst=10.0.2.10 wrong-mac-binding?",
  ],
  ["a stale binding for a local router", staleNeighbor("false"), "vm2 lr3", "ok"],
  [
    "a stale binding for a local router, with dynamic_neigh_routers",
    staleNeighbor("true"),
    "vm2 lr3",
    "wrong-mac-binding",
  ],
  [
    "a localnet port on the transit switch, next to an unread zone",
    [addSwitchPorts(1, "ts1", LOCALNET_PORT), "az2 is unreadable"],
    FLOATING,
    "neighbor-unknown?",
  ],
]);
