/**
 * The purpose of `override-connected`: a firewall in az2 inspects the traffic between two subnets of az1. Traffic
 * reaches the firewall over one transit switch, and leaves it over another.
 *
 * Source: https://github.com/ovn-org/ovn/commit/ca4f75e38
 */
import type { PublicSetup } from "../setup.ts";
import { assertBothDirections, createVm, linkCommands, listMeshFlows, vmCommands } from "../setup.ts";

const TABLES = ["unchecked", "checked"] as const;

function describeSubnet(zone: string, name: string, octet: number, table: (typeof TABLES)[number]) {
  const options = { route_table: table };
  const link = { zone, router: "vpc", switch: `${name}-subnet`, networks: [`10.30.${octet}.1/24`], options };
  const vm = createVm(name, link, 2, `10.30.${octet}.10`);
  return { vm, commands: [...linkCommands(link), ...vmCommands(vm)] };
}

const web = describeSubnet("az1", "web", 1, "unchecked");
const db = describeSubnet("az1", "db", 2, "unchecked");
const firewall = describeSubnet("az2", "firewall", 3, "checked");

/** Simulated hosts do not forward packets, so the firewall itself answers for this address in the subnet of db. */
const INSPECTED_ADDRESS = "10.30.2.99";

export const REMOTE_FIREWALL: PublicSetup = {
  name: "a firewall in another zone",
  commands: [
    ...[web, db, firewall].flatMap(({ commands }) => commands),
    ...[1, 2].map(
      (octet) =>
        `az2 --route-table=unchecked --override-connected lr-route-add vpc 10.30.${octet}.0/24 10.30.3.10`,
    ),
  ],
  hosts: [web.vm, db.vm, { ...firewall.vm, addresses: [...firewall.vm.addresses, INSPECTED_ADDRESS] }],
  transitLinks: [1, 2].flatMap((n) =>
    TABLES.map((table, k) => ({
      zone: `az${n}`,
      router: "vpc",
      switch: table,
      networks: [`169.254.${k}.${n}/24`],
      gateways: [`az${n}-gw1`],
      options: { route_table: table },
    })),
  ),
  flows: [
    ...listMeshFlows([web.vm, db.vm, firewall.vm]),
    { from: "web", to: INSPECTED_ADDRESS, protocol: "icmp" },
  ],
  // az1 cannot see which transit switch the route tables of az2 select, and one of them leads back to the firewall.
  zoneViewAlarms: [["az1 unknown loop"], []],
  // Without their route tables, the new ports would send the inspected traffic back to the firewall.
  skipsAttach: true,
  satisfiedAssertions: assertBothDirections({
    from: "az1/vpc",
    to: "az2/vpc",
    from_prefix: "10.30.1.0/24",
    to_prefix: "10.30.3.0/24",
    expect: "reachable",
  }),
  violatedAssertions: assertBothDirections({ from: "az1/vpc", to: "az2/vpc", expect: "unreachable" }),
};
