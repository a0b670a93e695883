/** Allocates the addresses that manifests omit, and keeps the reservations in IC-NB in step with the ports. */
import type { Transaction } from "ovsdb-client-ts";
import type { Schemas, ZoneView } from "#core/model/index";
import {
  formatReservationKey,
  groupByKeys,
  joinKey,
  listRouterPorts,
  listTransitSwitchPorts,
} from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError } from "#core/model/tables/database-edit";
import { hostKey } from "#core/net/port-addresses";
import type { Problem } from "#core/util/problem";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import { chooseAddresses } from "../attach/addresses.ts";
import { LinkNetworks } from "../attach/link-networks.ts";
import { getDefaultPortNames } from "../attach/port-names.ts";
import { getReservationOwner } from "../attach/reservation-edit.ts";
import { AddressPool } from "../ipam/address-pool.ts";
import { describeDeniedReservations } from "../ipam/denied-reservations.ts";
import type { PlanningSession } from "../pipeline/index.ts";
import { listObsoleteIcObjects } from "./apply-ic.ts";
import type { DesiredAttachment, ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, listObsoleteAttachments, locateAttachment } from "./apply-zone.ts";
import type { Claim } from "./claims.ts";
import { findExistingPort, findRouter, findWithdrawnPort, listAttachedPorts } from "./existing-ports.ts";
import { withLocation } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { listOrphanedReservations } from "./missing-routers.ts";
import type { MisplacedPort, RenumberedPort } from "./renumbering.ts";
import { findDeclaredSubnets, listMisplacedPorts, renumberPorts } from "./renumbering.ts";
import type { PlannedAddresses } from "./stranded-addresses.ts";

type IcNbTransaction = Transaction<Schemas["icNb"]>;

/** Addresses of a router on a transit switch. `owner` is the name under which the router reserves them. */
interface RouterAddresses {
  readonly transitSwitch: string;
  readonly owner: string;
  readonly addresses: readonly string[];
}

/**
 * Gives each new port without `networks` the addresses that `attach` would choose, and reserves all addresses that
 * are new on a port. An existing port keeps its addresses, unless its switch is renumbered.
 *
 * @param edit the edit of `planIcApply`
 * @param retained the manifests whose transit switches are not pruned
 * @param isDenied the result of `isReservationDenied`
 * @param claims the result of `listClaims`
 * @returns the completed requests, `edit` with the changes of the reservations, and the planned rows
 * @throws PreconditionError if a subnet has no free address, or if an allocated address cannot be reserved
 */
export function allocateAddresses(
  session: PlanningSession,
  edit: DatabaseEdit<"icNb">,
  manifests: readonly Manifest[],
  requests: readonly ZoneRequest[],
  {
    retained,
    isDenied,
    claims,
  }: {
    readonly retained: readonly Manifest[];
    readonly isDenied: boolean;
    readonly claims: readonly Claim[];
  },
): PlannedAddresses & {
  readonly icEdit: DatabaseEdit<"icNb">;
  readonly warnings: Problem[];
} {
  // This transaction is never committed. It shows the switches with the subnets that the manifests give them.
  const planned = session.icNb.draft();
  edit.fill(planned);
  const allocator = new AddressAllocator(session, planned, manifests);
  const switches = findDeclaredSubnets(session.deployment(), planned, manifests);
  // Existing ports choose first, so that they can keep their host numbers.
  const renumbered = allocator.renumber(listMisplacedPorts(session.deployment(), switches, requests, claims));
  const zones = requests.map((request) => ({
    ...request,
    attachments: request.attachments.map((attachment) => allocator.complete(request.zone, attachment)),
  }));
  const isPruning = requests.some(({ prune }) => prune);
  const deleted = new Set(
    isPruning
      ? listObsoleteIcObjects(planned, retained).flatMap(({ kind, name }) =>
          kind === "switches" ? name : [],
        )
      : [],
  );
  const released = zones
    .flatMap((request) => listReleasedAddresses(session, request))
    .filter(({ transitSwitch }) => !deleted.has(transitSwitch));
  for (const entry of released) updateReservations(planned, entry, "release");
  const written = zones.flatMap((request) => listNewAddresses(session, request));
  const reserved = omitTakenAddresses(planned, written);
  const result = { zones, planned, switches, renumbered };
  if (isDenied) {
    for (const entry of reserved) updateReservations(planned, entry, "reserve");
    const isExplicit = (name: string, address: string) =>
      !allocator.allocations.some(
        (allocation) => allocation.transitSwitch === name && allocation.addresses.includes(address),
      );
    const denied = describeDeniedReservations(session, planned, isExplicit);
    return { ...result, icEdit: edit, warnings: denied };
  }
  const fill = (txn: IcNbTransaction): void => {
    edit.fill(txn);
    // Release a reservation before its port is deleted. Only the port shows that the address belongs to the
    // manifest, so in the opposite order an interrupted run would leave the reservation behind. The early
    // release is safe, because an address is not allocated while a port has it.
    for (const entry of released) updateReservations(txn, entry, "release");
    for (const entry of reserved) updateReservations(txn, entry, "reserve");
  };
  return { ...result, icEdit: { ...edit, fill }, warnings: [] };
}

/** Chooses addresses that differ from those of all existing, declared and previously allocated ports. */
class AddressAllocator {
  readonly allocations: RouterAddresses[] = [];
  readonly #session: PlanningSession;
  readonly #planned: IcNbTransaction;
  readonly #pools = new Map<string, AddressPool>();
  readonly #renumbered = new Map<DesiredAttachment, string[]>();
  /** The declared and allocated addresses, by transit switch and by router. */
  readonly #bySwitch: Map<string, RouterAddresses[]>;
  readonly #byRouter: Map<string, RouterAddresses[]>;
  #links: LinkNetworks | undefined;

  constructor(session: PlanningSession, planned: IcNbTransaction, manifests: readonly Manifest[]) {
    this.#session = session;
    this.#planned = planned;
    // This includes the zones that apply their part later.
    const sections = manifests.flatMap(({ zones = {} }) => Object.entries(zones));
    const declared = sections.flatMap(([zone, section]) =>
      listDesiredAttachments(new Map([["", section ?? {}]])).map(({ router, transitSwitch, spec }) => ({
        transitSwitch,
        owner: getReservationOwner({ zone, router }),
        addresses: spec.networks ?? [],
      })),
    );
    this.#bySwitch = groupByKeys(declared, ({ transitSwitch }) => [transitSwitch]);
    this.#byRouter = groupByKeys(declared, ({ owner }) => [owner]);
  }

  /** Chooses the new addresses of existing ports. `complete` then returns them. */
  renumber(ports: readonly MisplacedPort[]): RenumberedPort[] {
    const renumbered = renumberPorts(ports, (name) => this.#getPool(name));
    for (const { attachment, owner, kept, added } of renumbered) {
      this.#renumbered.set(attachment, [...kept, ...added]);
      this.#record({ transitSwitch: attachment.transitSwitch, owner, addresses: added });
    }
    return renumbered;
  }

  /** Returns the attachment, with addresses if it needs any. */
  complete(zone: string, attachment: DesiredAttachment): DesiredAttachment {
    const { router, transitSwitch, spec } = attachment;
    const view = this.#session.deployment().loadedZones.get(zone)?.view;
    if (spec.networks !== undefined || view === undefined) return attachment;
    const moved = this.#renumbered.get(attachment);
    if (moved !== undefined) return { ...attachment, spec: { ...spec, networks: moved } };
    // The reservations of a withdrawn port were deleted with its switch.
    const withdrawn = findWithdrawnPort(view, attachment)?.routerPort.networks;
    if (withdrawn !== undefined) return { ...attachment, spec: { ...spec, networks: withdrawn } };
    if (hasRouterPort(zone, view, attachment)) return attachment;
    const pool = this.#getPool(transitSwitch);
    if (pool === undefined) return attachment;
    const owner = getReservationOwner({ zone, router });
    const kept = [
      ...listAttachedPorts(view, findRouter(view, router)).flatMap(({ routerPort }) => routerPort.networks),
      ...(this.#byRouter.get(owner) ?? []).flatMap(({ addresses }) => addresses),
    ];
    const networks = withLocation(locateAttachment(zone, attachment), () => {
      const addresses = chooseAddresses(pool, { transitSwitch, owner, kept });
      if (addresses.length > 0) return addresses;
      const row = findRouter(view, router);
      const own = (row ? listRouterPorts(view, row) : []).flatMap((port) => port.networks);
      return [this.#getLinks().chooseAddress([...own, ...kept])];
    });
    this.#record({ transitSwitch, owner, addresses: networks });
    pool.markUsed(networks);
    // The switch had no subnet, so this first address defines its network. Discard the cached pool, so that
    // the next address is allocated in that network.
    if (pool.networks.length === 0) this.#pools.delete(transitSwitch);
    return { ...attachment, spec: { ...spec, networks } };
  }

  #record(allocation: RouterAddresses): void {
    const { transitSwitch, owner } = allocation;
    for (const list of [this.allocations, this.#bySwitch.get(transitSwitch), this.#byRouter.get(owner)])
      list?.push(allocation);
    this.#links?.markUsed(allocation.addresses);
  }

  #getLinks(): LinkNetworks {
    if (this.#links !== undefined) return this.#links;
    const planned = this.#planned;
    this.#links = new LinkNetworks(this.#session, planned.rows("Transit_Switch"));
    for (const { addresses } of [...this.#bySwitch.values(), [...planned.rows("Transit_Switch_Port")]].flat())
      this.#links.markUsed(addresses);
    for (const { networks } of planned.rows("Transit_Router_Port")) this.#links.markUsed(networks);
    return this.#links;
  }

  #getPool(name: string): AddressPool | undefined {
    const known = this.#pools.get(name);
    const [ts] = this.#planned.find("Transit_Switch", "name", name);
    if (known !== undefined || ts === undefined) return known;
    const { ic, loadedZones } = this.#session.deployment();
    // IC-SB lacks the ports of a zone whose controller is behind.
    const unregistered = [
      ...[...loadedZones.values()].flatMap(({ view }) => listLocalAddresses(view, name)),
      ...ts.ports.flatMap((uuid) => this.#planned.get("Transit_Switch_Port", uuid)?.addresses ?? []),
      ...(this.#bySwitch.get(name) ?? []).flatMap(({ addresses }) => addresses),
    ].map((address) => ({ address, logical_port: "" }));
    const pool = new AddressPool(ts, [...ic.icSbIndexes.portBySwitch.find(name), ...unregistered]);
    this.#pools.set(name, pool);
    return pool;
  }
}

/** The router port can exist without a switch port, for example after the transit switch was recreated. */
function hasRouterPort(zone: string, view: ZoneView, attachment: DesiredAttachment): boolean {
  const router = findRouter(view, attachment.router);
  if (router === undefined) return false;
  const name =
    attachment.spec.router_port ?? getDefaultPortNames(zone, router, attachment.transitSwitch).routerPort;
  return findExistingPort(view, attachment) !== undefined || view.nbIndexes.routerPortByName.has(name);
}

/** Lists the addresses of a zone's router ports on a transit switch. */
function listLocalAddresses(view: ZoneView, transitSwitch: string): string[] {
  return listTransitSwitchPorts(view, transitSwitch).flatMap(
    ({ name }) => findConnectedRouterPort(view, name)?.networks ?? [],
  );
}

/** Lists the addresses that a zone's ports do not have yet. */
function listNewAddresses(session: PlanningSession, { zone, attachments }: ZoneRequest): RouterAddresses[] {
  const view = session.deployment().loadedZones.get(zone)?.view;
  return attachments.map((attachment) => {
    const { router, transitSwitch, spec } = attachment;
    const current = view && findExistingPort(view, attachment)?.routerPort.networks;
    const addresses = (spec.networks ?? []).filter((address) => !current?.includes(address));
    return { transitSwitch, owner: getReservationOwner({ zone, router }), addresses };
  });
}

/** Omits the addresses that are invalid or have another owner. Validation reports them. */
function omitTakenAddresses(
  planned: IcNbTransaction,
  entries: readonly RouterAddresses[],
): RouterAddresses[] {
  const holders = new Map<string, string>();
  for (const ts of planned.rows("Transit_Switch"))
    for (const { address, owner } of new AddressPool(ts, []).allocations)
      holders.set(joinKey(ts.name, hostKey(address) ?? ""), owner);
  return entries.map(({ transitSwitch, owner, addresses }) => {
    const free = addresses.filter((address) => {
      const host = hostKey(address);
      if (host === null) return false;
      const key = joinKey(transitSwitch, host);
      if (!holders.has(key)) holders.set(key, owner);
      return holders.get(key) === owner;
    });
    return { transitSwitch, owner, addresses: free };
  });
}

/** Lists the addresses of the ports that are pruned, and the addresses that a manifest replaces. */
function listReleasedAddresses(session: PlanningSession, request: ZoneRequest): RouterAddresses[] {
  const { zone, attachments, prune } = request;
  const view = session.deployment().loadedZones.get(zone)?.view;
  if (view === undefined) return [];
  const obsolete = prune ? listObsoleteAttachments(session.openZone("nb", zone).draft(), request) : [];
  return [
    ...listOrphanedReservations(view, request),
    ...obsolete.map(({ router, transitSwitch, port }) => ({
      transitSwitch,
      owner: getReservationOwner({ zone, router: router.name }),
      addresses: port.networks,
    })),
    ...attachments.map((attachment) => {
      const { router, transitSwitch, spec } = attachment;
      const current = findExistingPort(view, attachment)?.routerPort.networks ?? [];
      const addresses = current.filter((address) => spec.networks?.includes(address) === false);
      return { transitSwitch, owner: getReservationOwner({ zone, router }), addresses };
    }),
  ];
}

/** @throws ConflictError if an address to reserve has another owner */
function updateReservations(
  txn: IcNbTransaction,
  { transitSwitch, owner, addresses }: RouterAddresses,
  action: "reserve" | "release",
): void {
  const [ts] = txn.find("Transit_Switch", "name", transitSwitch);
  if (ts === undefined) return;
  for (const address of addresses) {
    const key = formatReservationKey(address);
    const holder = ts.external_ids.get(key);
    if (action === "release" && holder !== owner) continue;
    if ((holder ?? owner) !== owner)
      throw new ConflictError(`${address} was just allocated to ${holder}; run the command again`);
    txn.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    if (action === "release") txn.removeKey("Transit_Switch", ts._uuid, "external_ids", key);
    else txn.setKey("Transit_Switch", ts._uuid, "external_ids", key, owner);
  }
}
