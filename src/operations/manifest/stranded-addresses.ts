/** Finds the addresses that a change of a transit switch's subnets would leave behind. */

import type { Transaction } from "ovsdb-client-ts";
import type { Schemas, ZoneView } from "#core/model/index";
import {
  groupByKeys,
  joinKey,
  listLoadBalancers,
  listOwnStaticRoutes,
  listReservations,
  listTransitSwitchPorts,
} from "#core/model/index";
import { listPolicyHops } from "#core/model/routing/policies";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, formatAddress, formatPrefix, parseNexthop } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import { CREATOR_KEY, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Hint } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import {
  findConnectedRouter,
  findConnectedRouterPort,
  findZoneByUuid,
} from "#deployment/ports/resolved-ports";
import { isUndeclaredVmPort } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { ZoneRequest } from "./apply-zone.ts";
import { findExistingPort } from "./existing-ports.ts";
import type { LocatedProblem } from "./location.ts";
import type { ManifestObject } from "./ownership.ts";
import { findPlatform, getCreator } from "./ownership.ts";
import type { DeclaredSubnets, RenumberedPort } from "./renumbering.ts";
import { isInNetwork, isOutsideSubnets } from "./renumbering.ts";

/** The parts of a planned change that decide which addresses a switch has afterwards. */
export interface PlannedAddresses {
  /** IC-NB with the changes of the manifests. */
  readonly planned: Transaction<Schemas["icNb"]>;
  /** The requests, with the addresses that `apply` has chosen. */
  readonly zones: readonly ZoneRequest[];
  readonly switches: ReadonlyMap<string, DeclaredSubnets>;
  readonly renumbered: readonly RenumberedPort[];
}

/** A port or a setting that has addresses on a transit switch after the change. */
interface AddressUser {
  readonly zone: string | null;
  readonly subject: string;
  readonly addresses: readonly string[];
  readonly hint: Hint;
}

/**
 * Reports the ports, next hops, NAT addresses, VIPs and reservations that would stay outside the declared subnets. An
 * address counts only if this change takes its subnet away, or moves other ports out of its network. An address that
 * has always been outside the subnets therefore blocks nothing.
 *
 * @param pruned the objects that the change deletes
 */
export function findStrandedAddresses(
  deployment: DeploymentState,
  change: PlannedAddresses,
  pruned: readonly ManifestObject[],
): LocatedProblem[] {
  const movesBySwitch = groupByKeys(change.renumbered, ({ attachment }) => [attachment.transitSwitch]);
  const inventory = new AddressInventory(deployment, change, pruned);
  return [...change.switches].flatMap(([name, { subnets, previous, location }]) => {
    const moves = movesBySwitch.get(name) ?? [];
    const target = subnets.map(formatPrefix).join(", ");
    if (moves.length === 0 && target === previous.map(formatPrefix).join(", ")) return [];
    const vacated = selectDistinct(
      moves.flatMap((move) => move.vacated.map(clearHostBits)),
      formatPrefix,
    );
    const isVacated = (address: Address) => vacated.some((network) => isInNetwork(network, address));
    const wasValid = (address: Address) => !isOutsideSubnets(previous, address);
    const report = (users: readonly AddressUser[], isAffected: (address: Address) => boolean) =>
      users.flatMap(({ zone, subject, addresses, hint }) => {
        const stranded = addresses
          .flatMap((text) => parseNexthop(text) ?? [])
          .filter((address) => isOutsideSubnets(subnets, address) && isAffected(address));
        if (stranded.length === 0) return [];
        const text = `${subject} would keep ${stranded.map(formatAddress).join(", ")}, which is outside the subnets of ${name} (${target})`;
        return { zone, location, text, hints: [hint] };
      });
    const { ports, routers } = inventory.listPorts(name);
    const successors = mapSuccessors(moves);
    const settings = routers.flatMap((router) => listRouterSettings(router, successors));
    return [
      ...report(ports, (address) => wasValid(address) || isVacated(address)),
      ...report(settings, isVacated),
      ...report(inventory.listUnusedReservations(name), wasValid),
    ].sort((a, b) => compareNatural(a.zone ?? "", b.zone ?? "") || compareNatural(a.text, b.text));
  });
}

interface AttachedRouter {
  readonly zone: string;
  readonly view: ZoneView;
  readonly router: LogicalRouter;
}

/** Lists the users of a transit switch's addresses, as they will be after a change. */
class AddressInventory {
  readonly #deployment: DeploymentState;
  readonly #planned: PlannedAddresses["planned"];
  readonly #selectedZones: ReadonlySet<string>;
  /** The addresses that the manifests give to existing ports, by switch port. Undefined keeps the addresses. */
  readonly #listed = new Map<string, readonly string[] | undefined>();
  readonly #pruned: ReadonlySet<string>;

  constructor(
    deployment: DeploymentState,
    { planned, zones }: PlannedAddresses,
    pruned: readonly ManifestObject[],
  ) {
    this.#deployment = deployment;
    this.#planned = planned;
    this.#selectedZones = new Set(zones.map(({ zone }) => zone));
    this.#pruned = new Set(
      pruned.flatMap(({ kind, owner = "", name }) => (kind === "ports" ? joinKey(owner, name) : [])),
    );
    for (const { zone, attachments } of zones)
      for (const attachment of attachments) {
        const view = deployment.loadedZones.get(zone)?.view;
        const port = view && findExistingPort(view, attachment);
        if (port !== undefined) this.#listed.set(port.switchPort._uuid, attachment.spec.networks);
      }
  }

  /** Lists the existing ports that remain on a switch, and the routers that they connect. */
  listPorts(name: string): { readonly ports: AddressUser[]; readonly routers: AttachedRouter[] } {
    const { ic, loadedZones } = this.#deployment;
    const ts = ic.icNbIndexes.transitSwitchByName.get(name);
    const ports = this.#listRemotePorts(name);
    const routers = new Map<string, AttachedRouter>();
    for (const { name: zone, view } of loadedZones.values())
      for (const port of listTransitSwitchPorts(view, name)) {
        if (isUndeclaredVmPort(port))
          ports.push({
            zone,
            subject: `port ${port.name}`,
            addresses: splitAddresses(port.addresses),
            hint: "change the port's addresses first",
          });
        const routerPort = findConnectedRouterPort(view, port.name);
        const router = findConnectedRouter(view, port.name);
        if (routerPort === undefined || router === undefined || WITHDRAWN_KEY.has(port)) continue;
        const owner = CREATOR_KEY.get(port);
        const [isListed, isSelected] = [this.#listed.has(port._uuid), this.#selectedZones.has(zone)];
        if (isSelected && !isListed && this.#pruned.has(joinKey(owner ?? "", routerPort.name))) continue;
        routers.set(router._uuid, { zone, view, router });
        const declared = this.#listed.get(port._uuid);
        const [transitRouterPort] = this.#planned.find("Transit_Router_Port", "name", routerPort.name);
        const [platform] = [port, routerPort, ts ?? {}].flatMap((row) => findPlatform(row) ?? []);
        ports.push({
          zone,
          subject: `port ${routerPort.name} of router ${router.name}`,
          addresses: declared ?? transitRouterPort?.networks ?? routerPort.networks,
          hint: suggestPortMove({ hasNetworks: declared !== undefined, isSelected, owner, platform }),
        });
      }
    return { ports, routers: [...routers.values()] };
  }

  /** Lists the ports that IC-NB declares, and those of the zones that were not read. */
  #listRemotePorts(name: string): AddressUser[] {
    const [ts] = this.#planned.find("Transit_Switch", "name", name);
    const declared = (ts?.ports ?? []).flatMap(
      (uuid) => this.#planned.get("Transit_Switch_Port", uuid) ?? [],
    );
    const names = new Set(declared.map((port) => port.name));
    const registered = this.#deployment.ic.icSbIndexes.portBySwitch.find(name).flatMap((binding) => {
      const zone = findZoneByUuid(this.#deployment, binding.availability_zone);
      if (isLoaded(zone) || names.has(binding.logical_port)) return [];
      return {
        zone: zone?.name ?? null,
        subject: `port ${binding.logical_port}`,
        addresses: splitAddresses([binding.address]),
        hint: "the zone's databases were not read; configure the zone, or have its operator detach the port first",
      };
    });
    const remaining = declared.filter(
      (port) => !this.#pruned.has(joinKey(getCreator("Transit_Switch_Port", port) ?? "", port.name)),
    );
    return [
      ...registered,
      ...remaining.map((port) => ({
        zone: null,
        subject: `port ${port.name}`,
        addresses: splitAddresses(port.addresses),
        hint: "give the port new addresses in the same change",
      })),
    ];
  }

  /** Lists the reservations of addresses that no port has. `attach` would give them to a new port. */
  listUnusedReservations(name: string): AddressUser[] {
    const { ic, loadedZones } = this.#deployment;
    const bound = new Set(
      hostKeys([
        ...ic.icSbIndexes.portBySwitch.find(name).map(({ address }) => address),
        ...[...loadedZones.values()].flatMap(({ view }) =>
          listTransitSwitchPorts(view, name).flatMap(
            (port) => findConnectedRouterPort(view, port.name)?.networks ?? [],
          ),
        ),
      ]),
    );
    const [ts] = this.#planned.find("Transit_Switch", "name", name);
    return listReservations(ts?.external_ids ?? new Map())
      .filter(({ address }) => !bound.has(hostKey(address) ?? ""))
      .map(({ address, owner }) => ({
        zone: null,
        subject: `the reservation of ${owner}`,
        addresses: [address],
        hint: { text: "if it is no longer needed", argv: suggestArgv("ipam", "free", name, address) },
      }));
  }
}

function splitAddresses(entries: readonly string[]): string[] {
  return entries.flatMap((text) => text.split(" "));
}

function suggestPortMove(port: {
  readonly hasNetworks: boolean;
  readonly isSelected: boolean;
  readonly owner: string | undefined;
  readonly platform: string | undefined;
}): Hint {
  if (port.hasNetworks) return "change the port's networks in the manifest, or remove them so that it moves";
  if (!port.isSelected) return { parts: ["include the port's zone in ", { option: "zones" }] };
  if (port.owner !== undefined)
    return `apply manifest "${port.owner}" in the same command, and list the port in it, or prune the port`;
  if (port.platform !== undefined) return `${port.platform} manages the port; remove it there first`;
  return "list the port in a manifest of the same command, or detach its router first";
}

/** Maps each vacated address to the address of the same family that replaces it. */
function mapSuccessors(moves: readonly RenumberedPort[]): Map<string, string | undefined> {
  const findSuccessor = ({ added, kept }: RenumberedPort, { family }: Prefix) =>
    [...added, ...kept].flatMap((text) => parseNexthop(text) ?? []).find((next) => next.family === family);
  return new Map(
    moves.flatMap((move) =>
      move.vacated.map((old) => {
        const next = findSuccessor(move, old);
        return [formatAddress(old), next && formatAddress(next)] as const;
      }),
    ),
  );
}

/** Lists the settings of a router that can name an address on a transit switch. No manifest describes them. */
function listRouterSettings(
  { zone, view, router }: AttachedRouter,
  successors: ReadonlyMap<string, string | undefined>,
): AddressUser[] {
  const settings = [
    ...listOwnStaticRoutes(view, router).map(
      ({ ip_prefix, nexthop }) => [`the next hop of static route ${ip_prefix}`, nexthop] as const,
    ),
    ...view.nb.Logical_Router_Policy.follow(router.policies).flatMap((policy) =>
      listPolicyHops(view, policy).map(
        ({ nexthop }) => [`the next hop of policy "${policy.match}"`, nexthop] as const,
      ),
    ),
    ...view.nb.NAT.follow(router.nat).map(
      ({ type, logical_ip, external_ip }) => [`the ${type} rule for ${logical_ip}`, external_ip] as const,
    ),
    ...listLoadBalancers(view, router).flatMap(({ name, vips }) =>
      [...vips.keys()]
        .flatMap((key) => parseVip(key) ?? [])
        .map((vip) => [`a VIP of load balancer ${name}`, formatAddress(vip)] as const),
    ),
  ];
  return settings.map(([setting, address]) => {
    const next = successors.get(hostKey(address) ?? "") ?? "an address in the new subnet";
    return {
      zone,
      subject: `${setting} on router ${router.name}`,
      addresses: [address],
      hint: `delete it first, and add it again with ${next} after the change`,
    };
  });
}
