/**
 * A layer 2 network whose ports are declared in IC-NB. The port of the transit router and a management port have no
 * chassis, so each zone has its own copy of them. Only az1 binds the management port.
 */
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import type { PublicSetup } from "../setup.ts";
import { inZone, listMeshFlows } from "../setup.ts";

const ROUTER_MAC = "02:00:00:00:40:01";

function createHost(name: string, zone: string, host: number): PacketHost {
  const [mac, addresses] = [`02:00:00:00:40:${host}`, [`10.40.0.${host}`]];
  return { name, zone, chassis: `${zone}-gw1`, mac, addresses, gatewayMac: ROUTER_MAC };
}

const pods = [createHost("pod1", "az1", 11), createHost("pod2", "az2", 12)];
const management = createHost("management", "az1", 20);

export const PORTS_IN_EVERY_ZONE: PublicSetup = {
  name: "transit switch ports without a chassis",
  icSteps: [
    ["tr-add router", "ts-add pods"],
    [
      "tsp-add pods pods-router type=router peer=router-pods",
      ...pods.map(({ name, chassis }) => `tsp-add pods ${name} chassis=${chassis}`),
      "tsp-add pods management",
    ],
    [
      `tsp-set-addr pods-router '${ROUTER_MAC} 10.40.0.1'`,
      ...[...pods, management].map(
        ({ name, mac, addresses }) => `tsp-set-addr ${name} '${mac} ${addresses[0]}'`,
      ),
    ],
  ].map((commands) => inZone("ic", commands)),
  commands: ["az1", "az2"].flatMap((zone) =>
    inZone(zone, [
      `lrp-add router router-pods ${ROUTER_MAC} 10.40.0.1/24`,
      `lrp-set-gateway-chassis router-pods ${zone}-gw1`,
    ]),
  ),
  hosts: [...pods, management],
  transitLinks: [],
  flows: [...listMeshFlows(pods), { from: "pod1", to: "10.40.0.20", protocol: "icmp" }],
  isolatedFlows: [{ from: "pod2", to: "10.40.0.20", protocol: "icmp" }],
  // Layer 2 paths to a peer are not evaluated.
  zoneViewAlarms: [[], []],
  // `attach` does not declare ports in IC-NB.
  skipsAttach: true,
  // All hosts are on one switch, so no traffic passes between routers.
  satisfiedAssertions: [],
};
