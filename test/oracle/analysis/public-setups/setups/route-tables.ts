/**
 * The recipe for route tables from the commit that introduced them: one transit switch for each table. The recipe
 * has no addresses. Here, each zone has a subnet in each table, and table N routes a network to a VM in zone N.
 *
 * Source: https://github.com/ovn-org/ovn/commit/cf444eddf61fe318bb7d0173af735c4f8c872284
 */
import type { PublicSetup, SetupZone } from "../setup.ts";
import { assertBothDirections, combineZones, createVm, linkCommands, vmCommands } from "../setup.ts";

function describeTable(n: number, k: number): SetupZone {
  const zone = `az${n}`;
  const port = { zone, router: "vpc", options: { route_table: `table${k}` } };
  const subnet = { ...port, switch: `subnet${k}`, networks: [`10.${n}.${k}.1/24`] };
  const vm = createVm(`vm${n}-${k}`, subnet, 2, `10.${n}.${k}.10`);
  const route = `${zone} --route-table=table${k} lr-route-add vpc 192.168.${k}.0/24 10.${n}.${k}.10`;
  return {
    commands: [...linkCommands(subnet), ...vmCommands(vm), ...(n === k ? [route] : [])],
    hosts: [n === k ? { ...vm, addresses: [...vm.addresses, `192.168.${k}.10`] } : vm],
    transitLinks: [
      { ...port, switch: `ts${k}`, networks: [`169.254.${k}.${n}/24`], gateways: [`${zone}-gw1`] },
    ],
  };
}

const zones = combineZones([1, 2].flatMap((n) => [1, 2].map((k) => describeTable(n, k))));

export const ROUTE_TABLES: PublicSetup = {
  name: "OVN's route tables",
  ...zones,
  // One table also has a default route, which receives the traffic for the other table's network.
  commands: [...zones.commands, "az2 --route-table=table2 lr-route-add vpc 0.0.0.0/0 10.2.2.10"],
  flows: zones.flows.filter(({ from, to }) => to.startsWith("10.") || to === `192.168.${from.at(-1)}.10`),
  satisfiedAssertions: [
    ...assertBothDirections({
      from: "az1/vpc",
      to: "az2/vpc",
      from_prefix: "10.1.1.0/24",
      to_prefix: "10.2.2.0/24",
      expect: "reachable",
    }),
    {
      from: "az1/vpc",
      to: "az2/vpc",
      from_prefix: "10.1.2.0/24",
      to_prefix: "192.168.2.0/24",
      expect: "reachable",
    },
    {
      from: "az1/vpc",
      to: "az2/vpc",
      from_prefix: "10.1.1.0/24",
      to_prefix: "192.168.2.0/24",
      expect: "unreachable",
    },
  ],
  violatedAssertions: assertBothDirections({ from: "az1/vpc", to: "az2/vpc", expect: "unreachable" }),
};
