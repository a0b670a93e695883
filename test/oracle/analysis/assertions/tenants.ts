/**
 * Generates the routers and VMs of a group of tenants. Groups share no switch, so that one deployment can hold many.
 * Network K of a tenant with block N is 10.N.K.0/24 or fd00:N:K::/64.
 */
import type { IpFamily } from "#test/harness/packets/topology";
import { hostAddress, networkPrefix, transitAddress } from "#test/harness/packets/topology";
import { createRandom, pickRandom } from "#test/harness/random";
import type { RouterLink, Vm } from "../public-setups/setup.ts";
import { createVm, inZone, linkCommands, vmCommands } from "../public-setups/setup.ts";

export const ZONES = ["az1", "az2"];
export const DEFAULT_PREFIXES = { 4: "0.0.0.0/0", 6: "::/0" } as const;
/** A host that only a default route leads to. */
export const INTERNET_ADDRESSES = { 4: "11.0.0.7", 6: "2001:11::7" } as const;
/** The numbers of the networks that are not connected to the tenant's own router. */
export const NETWORKS = { behindRouter: 5, join: 6, behindVm: 7, virtual: 8 } as const;

/** Seeded random choices. */
export class Dice {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  pick<const T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }
}

export interface TenantRouter {
  /** The router as an end of an assertion, `ZONE/ROUTER`. */
  readonly end: string;
  /** The connected networks that have VMs. */
  readonly networks: readonly string[];
  readonly transitLinks: readonly RouterLink[];
  /** The VMs at or behind the router. The addresses of a next hop include those of the hosts behind it. */
  readonly vms: readonly Vm[];
}

export interface Tenant extends TenantRouter {
  readonly n: number;
  /** The second octet of the tenant's addresses. Two tenants can have the same block. */
  readonly block: number;
  readonly zone: string;
  readonly router: string;
  readonly isGatewayRouter: boolean;
  /** The VM in network 1, which is also the next hop of routes. */
  readonly firstVm: Vm;
  /** The router behind the tenant's own router, if any. */
  readonly inner: TenantRouter | null;
  readonly commands: readonly string[];
}

export interface TenantLayout {
  readonly name: string;
  readonly kind: "hub" | "tags" | "private";
  readonly families: readonly IpFamily[];
  readonly transitSwitches: readonly string[];
  readonly tenants: readonly Tenant[];
}

/** Returns the prefix that contains all networks of a tenant. */
export function getBlockPrefix(family: IpFamily, { block }: Pick<Tenant, "block">): string {
  return family === 4 ? `10.${block}.0.0/16` : `fd00:${block}::/32`;
}

export function getFamily(address: string): IpFamily {
  return address.includes(":") ? 6 : 4;
}

/** @param id a number from 1 to 1,000 that is unique in the deployment */
export function generateLayout(dice: Dice, id: number): TenantLayout {
  const name = `g${id}`;
  const kind = dice.pick(["hub", "hub", "hub", "tags", "private"]);
  const families = dice.pick<readonly IpFamily[]>([[4], [4], [4], [4], [6], [4, 6]]);
  const switchCount = kind === "private" || dice.chance(0.15) ? 2 : 1;
  const transitSwitches = [1, 2].slice(0, switchCount).map((k) => `${name}-ts${k}`);
  const blocks = dice.chance(kind === "hub" ? 0.1 : 0.4) ? [1, 2, dice.pick([1, 3]), 2] : [1, 2, 3, 4];
  const tenants = blocks.map((block, i) => {
    const home = kind === "private" && i >= 2 ? 2 : 1;
    const switches = switchCount === 2 && dice.chance(kind === "private" ? 0.2 : 0.5) ? [1, 2] : [home];
    // Assertions omit an uplink that two zones share.
    const isUnique = blocks.indexOf(block) === blocks.lastIndexOf(block);
    const vlan = isUnique && dice.chance(0.15) ? id * blocks.length + i : null;
    return generateTenant(dice, { name, families }, { n: i + 1, block, switches, vlan });
  });
  return { name, kind, families, transitSwitches, tenants };
}

interface TenantPlan extends Pick<Tenant, "n" | "block"> {
  /** The numbers of the transit switches. */
  readonly switches: readonly number[];
  /** The VLAN of the localnet port in network 2, or null if there is no such port. */
  readonly vlan: number | null;
}

function generateTenant(
  dice: Dice,
  { name, families }: Pick<TenantLayout, "name" | "families">,
  { n, block, switches, vlan }: TenantPlan,
): Tenant {
  const [zone, router] = [dice.pick(ZONES), `${name}t${n}`];
  // Other zones cannot reach a gateway router, so such routers are rare.
  const isGatewayRouter = dice.chance(0.08);
  const listAddresses = (k: number, host: number) =>
    families.map((family) => hostAddress(family, block, k, host));
  const listPrefixes = (k: number) => families.map((family) => networkPrefix(family, block, k));
  const createLink = (owner: string, k: number, host = 1): RouterLink => ({
    zone,
    router: owner,
    switch: `${router}-net${k}`,
    networks: listAddresses(k, host).map(appendLength),
  });
  const commands: string[] = [];
  const addNetwork = (owner: string, k: number, routed: readonly string[] = []): Vm => {
    const link = createLink(owner, k);
    const vm = createVm(`${router}-vm${k}`, link, dice.pick([1, 1, 1, 2]), ...listAddresses(k, 10));
    commands.push(...linkCommands(link), ...vmCommands(vm));
    return { ...vm, addresses: [...vm.addresses, ...routed] };
  };
  const addRoutes = (owner: string, prefixes: readonly string[], k: number, host: number) =>
    commands.push(
      ...prefixes.map(
        (prefix) =>
          `${zone} lr-route-add ${owner} ${prefix} ${hostAddress(getFamily(prefix), block, k, host)}`,
      ),
    );
  const defaultPrefixes = families.map((family) => DEFAULT_PREFIXES[family]);

  const [routesToVm, hasDefaultRoute] = [dice.chance(0.3), dice.chance(0.15)];
  const firstVm = addNetwork(router, 1, [
    ...(routesToVm ? listAddresses(NETWORKS.behindVm, 10) : []),
    ...(hasDefaultRoute ? families.map((family) => INTERNET_ADDRESSES[family]) : []),
  ]);
  if (routesToVm) addRoutes(router, listPrefixes(NETWORKS.behindVm), 1, 10);
  if (hasDefaultRoute) addRoutes(router, defaultPrefixes, 1, 10);

  const hasSecondNetwork = vlan !== null || dice.chance(0.4);
  const vms = [firstVm, ...(hasSecondNetwork ? [addNetwork(router, 2)] : [])];
  if (vlan !== null) {
    const settings = `type=localnet addresses=unknown tag_request=${vlan} options:network_name=uplink`;
    commands.push(
      ...inZone(zone, [
        `lsp-add ${router}-net2 ${router}-localnet`,
        `set Logical_Switch_Port ${router}-localnet ${settings}`,
      ]),
    );
  }

  let inner: TenantRouter | null = null;
  if (dice.chance(0.3)) {
    const [innerName, networks] = [`${router}-inner`, listPrefixes(NETWORKS.behindRouter)];
    const vm = addNetwork(innerName, NETWORKS.behindRouter);
    commands.push(
      ...[createLink(router, NETWORKS.join), createLink(innerName, NETWORKS.join, 2)].flatMap(linkCommands),
    );
    addRoutes(router, networks, NETWORKS.join, 2);
    addRoutes(innerName, defaultPrefixes, NETWORKS.join, 1);
    inner = { end: `${zone}/${innerName}`, networks, transitLinks: [], vms: [vm] };
  }

  const chassis = `${zone}-gw${dice.pick([1, 1, 1, 2])}`;
  const transitLinks = switches.map((k) => ({
    zone,
    router,
    switch: `${name}-ts${k}`,
    networks: families.map((family) => appendLength(transitAddress(family, n, k))),
    gateways: isGatewayRouter ? [] : [chassis],
  }));
  commands.push(...transitLinks.flatMap(linkCommands));
  if (isGatewayRouter) commands.push(`${zone} set Logical_Router ${router} options:chassis=${chassis}`);
  return {
    n,
    block,
    zone,
    router,
    end: `${zone}/${router}`,
    isGatewayRouter,
    networks: (hasSecondNetwork ? [1, 2] : [1]).flatMap(listPrefixes),
    transitLinks,
    firstVm,
    vms: [...vms, ...(inner?.vms ?? [])],
    inner,
    commands,
  };
}

export function appendLength(address: string): string {
  return `${address}/${getFamily(address) === 4 ? 24 : 64}`;
}
