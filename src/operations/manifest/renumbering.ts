/**
 * Moves the addresses that `apply` has chosen into the subnets that a manifest now gives their transit switch.
 *
 * The moves follow from the ports' current addresses, and not from the previous subnets. A run that was interrupted
 * after it wrote the subnets is therefore completed by the next run.
 */
import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import { groupByKeys, listDeclaredSubnets, memoizeByIdentity } from "#core/model/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import { findLowestFreeAddress } from "#core/net/address-allocation";
import type { Address, Prefix } from "#core/net/prefix";
import {
  clearHostBits,
  formatPrefix,
  isBroadcast,
  isLinkLocal,
  isSameAddress,
  isSameNetwork,
  parsePrefix,
} from "#core/net/prefix";
import { SUBNET_KEY } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getReservationOwner } from "../attach/reservation-edit.ts";
import type { AddressPool } from "../ipam/address-pool.ts";
import type { DesiredAttachment, ZoneRequest } from "./apply-zone.ts";
import type { Claim } from "./claims.ts";
import { findExistingPort } from "./existing-ports.ts";
import type { ManifestLocation } from "./location.ts";
import { withLocation } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";

/** The subnets that a manifest declares for an existing transit switch. */
export interface DeclaredSubnets {
  readonly subnets: readonly Prefix[];
  /** The subnets that IC-NB has before the change. */
  readonly previous: readonly Prefix[];
  readonly location: ManifestLocation;
}

/** An existing port whose addresses are chosen by `apply`, and are not all in the subnets of its switch. */
export interface MisplacedPort {
  readonly zone: string;
  readonly attachment: DesiredAttachment;
  /** The name under which the router reserves addresses. */
  readonly owner: string;
  readonly declared: DeclaredSubnets;
  /** The addresses that stay. */
  readonly kept: readonly string[];
  /** The addresses that the port gives up. */
  readonly vacated: readonly Prefix[];
}

/** A port and the addresses that replace its vacated ones. */
export interface RenumberedPort extends MisplacedPort {
  readonly added: readonly string[];
}

/**
 * Checks whether an address lies outside all subnets of its family. The result is false if the family has no subnet,
 * because the address could not move anywhere, and for an IPv6 link-local address, which is valid on every link.
 */
export function isOutsideSubnets(subnets: readonly Prefix[], address: Address): boolean {
  const own = subnets.filter(({ family }) => family === address.family);
  if (own.length === 0 || (address.family === 6 && isLinkLocal({ ...address, length: 64 }))) return false;
  return !own.some((subnet) => isInNetwork(subnet, address));
}

/** Checks whether an address is in a network. Unlike `prefixContains`, it ignores the address's prefix length. */
export function isInNetwork(network: Prefix, address: Address): boolean {
  return isSameNetwork(network, address, network.length);
}

/**
 * Returns the subnets that the manifests declare, by transit switch. No other switch is renumbered, so that a
 * tenant's manifest does not act on a subnet that was changed by hand.
 *
 * @param planned IC-NB with the changes of the manifests
 */
export function findDeclaredSubnets(
  { ic }: DeploymentState,
  planned: Transaction<Schemas["icNb"]>,
  manifests: readonly Manifest[],
): Map<string, DeclaredSubnets> {
  const declared = new Map<string, DeclaredSubnets>();
  for (const manifest of manifests)
    for (const [name, spec] of Object.entries(manifest.transit_switches ?? {})) {
      const current = ic.icNbIndexes.transitSwitchByName.get(name);
      const row = current && planned.get("Transit_Switch", current._uuid);
      if (!current || !row || (spec?.other_config?.[SUBNET_KEY.name] ?? null) === null) continue;
      declared.set(name, {
        subnets: listDeclaredSubnets(row),
        previous: listDeclaredSubnets(current),
        location: [getManifestName(manifest), "transit_switches", name, "other_config", SUBNET_KEY.name],
      });
    }
  return declared;
}

/** Lists the ports that must move. The port of a platform never moves, even if a manifest lists it. */
export function listMisplacedPorts(
  { loadedZones }: DeploymentState,
  switches: ReadonlyMap<string, DeclaredSubnets>,
  requests: readonly ZoneRequest[],
  claims: readonly Claim[],
): MisplacedPort[] {
  const foreign = new Set(claims.flatMap(({ obstacle, row }) => (obstacle === undefined ? [] : row.uuid)));
  return requests.flatMap(({ zone, attachments }) =>
    attachments.flatMap((attachment) => {
      const view = loadedZones.get(zone)?.view;
      const declared = switches.get(attachment.transitSwitch);
      if (view === undefined || declared === undefined || attachment.spec.networks !== undefined) return [];
      const port = findExistingPort(view, attachment);
      if (port === undefined || foreign.has(port.switchPort._uuid)) return [];
      const [kept, vacated]: [string[], Prefix[]] = [[], []];
      for (const text of port.routerPort.networks) {
        const address = parsePrefix(text);
        if (address !== null && isOutsideSubnets(declared.subnets, address)) vacated.push(address);
        else kept.push(text);
      }
      const owner = getReservationOwner({ zone, router: attachment.router });
      return vacated.length === 0 ? [] : { zone, attachment, owner, declared, kept, vacated };
    }),
  );
}

/**
 * Gives each port an address in every subnet that it lacks in the families of its vacated addresses, and marks the
 * addresses as used. In order of preference, the address is:
 * 1. one that is reserved for the router, for example by an interrupted run;
 * 2. the one with the port's previous host number. The port keeps its MAC, and the MAC of a new IPv6 port is
 *    derived from the host number alone, so a number that changed hands could produce a duplicate;
 * 3. the lowest free one.
 *
 * @param getPool returns the addresses in use on a transit switch
 * @throws ManifestError if a subnet has no free address
 */
export function renumberPorts(
  ports: readonly MisplacedPort[],
  getPool: (transitSwitch: string) => AddressPool | undefined,
): RenumberedPort[] {
  const renumbered = ports.map((port) => ({ ...port, added: [] as string[] }));
  let pending = renumbered.flatMap((port) => {
    const pool = getPool(port.attachment.transitSwitch);
    return pool === undefined ? [] : listMissingSubnets(port).map((subnet) => ({ port, pool, subnet }));
  });
  // Each rule serves all ports before the next rule runs, so that no port takes the host number of another.
  for (const choose of [takeReservation, keepHostNumber, requireFreeAddress])
    pending = pending.filter(({ port, pool, subnet }) => {
      const address = withLocation(port.declared.location, () => choose(port, pool, subnet));
      if (address === undefined) return true;
      port.added.push(address);
      pool.markUsed([address]);
      return false;
    });
  return renumbered;
}

function listMissingSubnets({ declared, kept, vacated }: MisplacedPort): Prefix[] {
  const addresses = kept.flatMap((text) => parsePrefix(text) ?? []);
  return declared.subnets.filter(
    (subnet) =>
      vacated.some(({ family }) => family === subnet.family) &&
      !addresses.some((address) => isInNetwork(subnet, address)),
  );
}

/** The reservations that no port uses, by owner. `takeReservation` removes the entries that it hands out. */
const getUnusedReservations = memoizeByIdentity(({ allocations }: AddressPool) => {
  const bound = new Set(allocations.flatMap(({ address, reserved }) => (reserved ? [] : address)));
  const unused = allocations.filter(({ address, managedBy }) => !managedBy && !bound.has(address));
  return groupByKeys(unused, ({ owner }) => [owner]);
});

function takeReservation({ owner }: MisplacedPort, pool: AddressPool, subnet: Prefix): string | undefined {
  const own = getUnusedReservations(pool).get(owner) ?? [];
  const index = own.findIndex(({ address: text }) => {
    const address = parsePrefix(text);
    return address !== null && isInNetwork(subnet, address);
  });
  return index < 0 ? undefined : own.splice(index, 1)[0]?.address;
}

function keepHostNumber({ vacated }: MisplacedPort, pool: AddressPool, subnet: Prefix): string | undefined {
  const candidate = vacated
    .filter(({ family }) => family === subnet.family)
    .map((old): Prefix => {
      const network = clearHostBits(old).words;
      const getHostBits = (i: number) => (old.words[i] ?? 0) ^ (network[i] ?? 0);
      return { ...subnet, words: subnet.words.map((word, i) => (word ^ getHostBits(i)) >>> 0) };
    })
    .find(
      (address) =>
        isInNetwork(subnet, address) &&
        !isSameAddress(address, subnet) &&
        !isBroadcast(address) &&
        pool.isFree(address),
    );
  return candidate && formatPrefix(candidate);
}

function requireFreeAddress({ attachment }: MisplacedPort, pool: AddressPool, subnet: Prefix): string {
  const address = findLowestFreeAddress(subnet, (candidate) => !pool.isFree(candidate));
  if (address !== null) return formatPrefix(address);
  throw new PreconditionError(
    `cannot renumber ${attachment.transitSwitch}: ${formatPrefix(subnet)} has too few free addresses for its ports`,
    { code: "resource-exhausted", hints: ["choose a larger subnet"] },
  );
}
