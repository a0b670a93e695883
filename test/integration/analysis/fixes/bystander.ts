/** Adds the rows that turn a doctor test case into a deployment with two tenants. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";

/** The name of the bystander's transit switch, and of its router in both zones. */
export const BYSTANDER = "bystander";

/** The paths of the bystander, from router and network to router and network. */
export const BYSTANDER_PATHS = [
  `${BYSTANDER} 10.0.1.0/24 > ${BYSTANDER} 10.0.2.0/24`,
  `${BYSTANDER} 10.0.2.0/24 > ${BYSTANDER} 10.0.1.0/24`,
];

const TUNNEL_KEY = 16711700;
const ZONES = [1, 2] as const;

/** Returns a switch port that is connected to a router port. */
function buildRouterLink(name: string, routerPort: string, options: object = {}) {
  return { name, type: "router", addresses: ["router"], options: { "router-port": routerPort, ...options } };
}

/**
 * Connects a switch with one VM to a router port, so that the port's network is an end of paths. The VM has the
 * host addresses that the cases use.
 */
export function addNetwork(fixture: DeploymentFixture, n: number, routerPort: string): void {
  const [link, vm] = [`${routerPort}-link`, `${routerPort}-vm${n}`];
  fixture
    .add(`az${n}.nb`, "Logical_Switch", { name: `${routerPort}-switch`, ports: [link, vm] })
    .add(`az${n}.nb`, "Logical_Switch_Port", buildRouterLink(link, routerPort), {
      name: vm,
      addresses: [`aa:aa:aa:aa:0${n}:10 10.0.${n}.9 10.0.${n}.10 10.0.${n}.13`],
    });
}

/** Adds a converged tenant that has the same subnets, addresses and gateways as the tenant of the fixture. */
export function addBystander(fixture: DeploymentFixture): void {
  const identity = {
    transit_switch: BYSTANDER,
    nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", BYSTANDER),
  };
  const getAddress = (n: number) => `aa:aa:aa:aa:aa:0${n} 169.254.100.${n}/24`;
  const [uplink, downlink] = [`${BYSTANDER}-uplink`, `${BYSTANDER}-downlink`];
  fixture
    .add("ic.nb", "Transit_Switch", { name: BYSTANDER })
    .add("ic.sb", "Datapath_Binding", { ...identity, type: "transit-switch", tunnel_key: TUNNEL_KEY });
  for (const n of ZONES) {
    const [nb, other] = [`az${n}.nb`, 3 - n] as const;
    const [own, remote] = [`${BYSTANDER}-az${n}`, `${BYSTANDER}-az${other}`];
    const routerId = labelToUuid("nb", "Logical_Router", own);
    addNetwork(fixture, n, downlink);
    fixture
      .add(nb, "Logical_Switch", {
        name: BYSTANDER,
        ports: [own, remote],
        other_config: { "interconn-ts": BYSTANDER, "requested-tnl-key": String(TUNNEL_KEY) },
      })
      .add(nb, "Logical_Switch_Port", buildRouterLink(own, uplink, { "requested-tnl-key": String(n) }), {
        name: remote,
        type: "remote",
        addresses: [getAddress(other)],
        options: { "requested-tnl-key": String(other) },
      })
      .add(nb, "Logical_Router", {
        _uuid: routerId,
        name: BYSTANDER,
        ports: [uplink, downlink],
        static_routes: [BYSTANDER],
      })
      .add(nb, "Gateway_Chassis", { name: BYSTANDER, chassis_name: `gw${n}` })
      .add(
        nb,
        "Logical_Router_Port",
        {
          name: uplink,
          mac: `aa:aa:aa:aa:aa:0${n}`,
          networks: [`169.254.100.${n}/24`],
          gateway_chassis: [BYSTANDER],
        },
        { name: downlink, mac: `aa:aa:aa:aa:0${n}:01`, networks: [`10.0.${n}.1/24`] },
      )
      .add(nb, "Logical_Router_Static_Route", {
        _uuid: BYSTANDER,
        ip_prefix: `10.0.${other}.1/24`,
        nexthop: `169.254.100.${other}`,
        external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", remote) },
        options: { origin: "connected" },
      });
    if (!fixture.has("ic.sb", "Availability_Zone", `az${n}`)) continue;
    fixture
      .add("ic.sb", "Port_Binding", {
        ...identity,
        logical_port: own,
        type: "transit-switch-port",
        availability_zone: `az${n}`,
        tunnel_key: n,
        address: getAddress(n),
        gateway: `gw${n}`,
        external_ids: { "router-id": routerId },
      })
      .add("ic.sb", "Route", {
        _uuid: own,
        transit_switch: BYSTANDER,
        availability_zone: `az${n}`,
        ip_prefix: `10.0.${n}.1/24`,
        nexthop: `169.254.100.${n}`,
        origin: "connected",
        external_ids: { "lr-id": routerId, "nb-id": labelToUuid("nb", "Logical_Router_Port", downlink) },
      });
  }
}
