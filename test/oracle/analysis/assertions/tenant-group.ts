/** Generates a group of tenants with assertions, and combines groups into a deployment. */
import type { Assertion } from "#core/model/transit/assertions";
import { ASSERTIONS_KEY_PREFIX, describeAssertion } from "#core/model/transit/assertions";
import type { PacketDeployment } from "#test/harness/packets/packet-oracle";
import type { IpFamily } from "#test/harness/packets/topology";
import { networkPrefix } from "#test/harness/packets/topology";
import { createVm, linkCommands, vmCommands } from "../public-setups/setup.ts";
import type { TenantRules } from "./rules.ts";
import { generateRules } from "./rules.ts";
import type { Tenant, TenantLayout, TenantRouter } from "./tenants.ts";
import { Dice, generateLayout, getBlockPrefix, getFamily, ZONES } from "./tenants.ts";

/** An assertion, the routers that it names, and the transit switch that stores it. */
export interface GeneratedAssertion {
  readonly assertion: Assertion;
  readonly from: TenantRouter;
  readonly to: TenantRouter;
  readonly transitSwitch: string;
}

export interface TenantGroup extends TenantLayout, TenantRules {
  readonly assertions: readonly GeneratedAssertion[];
}

/** The number of selections of traffic in a group. Each is asserted to be reachable, and to be unreachable. */
const SELECTIONS_PER_GROUP = 14;
const ASSERTED_SERVICES: readonly Pick<Assertion, "protocol" | "port">[] = [
  { protocol: "icmp" },
  { protocol: "tcp" },
  { protocol: "udp" },
  { protocol: "tcp", port: 80 },
  { protocol: "tcp", port: 443 },
  { protocol: "udp", port: 53 },
  { protocol: "udp", port: 4000 },
];

/** The VMs of a tenant without rules, one on each chassis. Packets between them must always arrive. */
const CONTROL_NETWORKS = ZONES.map((zone, z) => {
  const link = { zone, router: "control", switch: "control-net", networks: [`10.${z}.0.1/24`] };
  const transit = {
    ...link,
    switch: "control",
    networks: [`169.254.0.${z + 1}/24`],
    gateways: [`${zone}-gw1`],
  };
  const vms = [1, 2].map((i) => createVm(`control-${zone}-${i}`, link, i, `10.${z}.0.1${i}`));
  return { vms, commands: [...[link, transit].flatMap(linkCommands), ...vms.flatMap(vmCommands)] };
});
export const CONTROL_VMS = CONTROL_NETWORKS.flatMap(({ vms }) => vms);

/** Returns group number `id` of a seed. A group does not depend on the other groups. */
export function generateGroup(seed: number, id: number): TenantGroup {
  const dice = new Dice(seed * 1000 + id);
  const layout = generateLayout(dice, id);
  const group = { ...layout, ...generateRules(dice, layout) };
  const assertions = Array.from({ length: SELECTIONS_PER_GROUP }, () =>
    generateAssertions(dice, group),
  ).flat();
  const unique = new Map(assertions.map((generated) => [describeAssertion(generated.assertion), generated]));
  return { ...group, assertions: [...unique.values()] };
}

function generateAssertions(dice: Dice, group: TenantLayout & TenantRules): GeneratedAssertion[] {
  const allPairs = group.tenants.flatMap((a) =>
    group.tenants.flatMap((b) => (a === b ? [] : [[a, b] as const])),
  );
  const isTargeted = group.affectedPairs.length > 0 && dice.chance(0.65);
  const [source, destination] = dice.pick(isTargeted ? group.affectedPairs : allPairs);
  const pickRouter = (tenant: Tenant) => (dice.chance(0.2) ? (tenant.inner ?? tenant) : tenant);
  const [from, to] = [pickRouter(source), pickRouter(destination)];
  const family = dice.pick(group.families);
  const virtual = group.virtualAddresses.filter(({ owner }) => owner === to).map(({ address }) => address);
  const traffic = {
    from: from.end,
    to: to.end,
    ...(dice.chance(0.35) && { from_prefix: pickPrefix(dice, family, source, from, []) }),
    ...(dice.chance(0.5) && { to_prefix: pickPrefix(dice, family, destination, to, virtual) }),
    ...(dice.chance(0.5) && dice.pick(ASSERTED_SERVICES)),
  };
  const transitSwitch = dice.pick(dice.pick([source, destination]).transitLinks).switch;
  return (["reachable", "unreachable"] as const).map((expect) => ({
    assertion: { ...traffic, expect },
    from,
    to,
    transitSwitch,
  }));
}

/** Picks the tenant's block, or an address at or behind the router, or the network of that address. */
function pickPrefix(
  dice: Dice,
  family: IpFamily,
  tenant: Tenant,
  router: TenantRouter,
  virtualAddresses: readonly string[],
): string {
  if (dice.chance(0.2)) return getBlockPrefix(family, tenant);
  const addresses = [...router.vms.flatMap((vm) => vm.addresses), ...virtualAddresses];
  const address = dice.pick(addresses.filter((candidate) => getFamily(candidate) === family));
  const k = Number(address.split(/[.:]/)[2] || 0);
  return k === 0 || dice.chance(0.4) ? address : networkPrefix(family, tenant.block, k);
}

/** @param exchangesDefaultRoutes whether the zones advertise and learn default routes */
export function buildDeployment(
  groups: readonly TenantGroup[],
  exchangesDefaultRoutes: boolean,
): PacketDeployment {
  const tenants = groups.flatMap((group) => group.tenants);
  const zoneCommands = ZONES.flatMap((zone) => [
    ...["adv", "learn"].map(
      (verb) => `${zone} set NB_Global . options:ic-route-${verb}-default=${exchangesDefaultRoutes}`,
    ),
    ...[1, 2].map((i) => `${zone} create Chassis_Template_Var chassis=${zone}-gw${i}`),
  ]);
  // The commands of one zone form one transaction if they are consecutive.
  const sortByZone = (commands: readonly string[]) =>
    ZONES.flatMap((zone) => commands.filter((command) => command.startsWith(zone)));
  return {
    zones: ZONES,
    hosts: [...CONTROL_VMS, ...tenants.flatMap(({ vms }) => vms)],
    steps: [
      ["ic ts-add control", ...groups.flatMap(listTransitSwitchCommands)],
      sortByZone([...zoneCommands, ...[...CONTROL_NETWORKS, ...tenants].flatMap(({ commands }) => commands)]),
      sortByZone(groups.flatMap(({ commands }) => commands)),
    ],
  };
}

function listTransitSwitchCommands({ transitSwitches, assertions }: TenantGroup): string[] {
  return transitSwitches.flatMap((name) => [
    `ic ts-add ${name}`,
    storeAssertionsCommand(
      name,
      assertions.filter(({ transitSwitch }) => transitSwitch === name).map(({ assertion }) => assertion),
    ),
  ]);
}

/** Returns the `Lab.run` command that stores assertions on a transit switch. */
export function storeAssertionsCommand(transitSwitch: string, assertions: readonly Assertion[]): string {
  const value = JSON.stringify(JSON.stringify(assertions));
  return `ic set Transit_Switch ${transitSwitch} 'external_ids:${ASSERTIONS_KEY_PREFIX}test=${value}'`;
}

/** Lists the routers, VMs and rules of a group. Commands that only connect ports are omitted. */
export function describeGroup({ name, kind, tenants, commands }: TenantGroup): string {
  const describeTenant = (tenant: Tenant) => [
    `${tenant.end} on ${tenant.transitLinks.map((link) => `${link.switch} as ${link.networks.join(" ")}`).join(", ")}`,
    ...tenant.vms.map((vm) => `  ${vm.name} on ${vm.chassis}: ${vm.addresses.join(" ")}`),
    ...tenant.commands
      .filter((command) => /route-add|chassis|localnet /.test(command))
      .map((command) => `  ${command}`),
  ];
  return [`group ${name} (${kind})`, ...tenants.flatMap(describeTenant), ...commands].join("\n");
}
