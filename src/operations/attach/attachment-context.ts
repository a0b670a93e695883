// Database access and address reservations for `attachRouter` and `detachRouter`.

import { findRoutersByName, formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import { buildCreationHint, findIntendedName } from "#core/util/known-names";
import { listLocalNames } from "#core/util/local-names";
import { resolveRouterName } from "#deployment/names/neutron-names";
import { requireAddressPool } from "../ipam/reservations.ts";
import type { ChangeSession, OpenDatabase } from "../pipeline/index.ts";
import type { RouterAttachment } from "./attach.ts";
import { ensureLocalSwitch, findAttachment } from "./attach.ts";
import type { AttachRouterSpec, RouterLink } from "./router-spec.ts";

/** A router or switch in a zone, together with the databases that store its attachments. */
export interface AttachmentContext {
  readonly session: ChangeSession;
  readonly zone: string;
  readonly router: string;
  readonly nb: OpenDatabase<"nb">;
  readonly sb: OpenDatabase<"sb"> | null;
  readonly icNb: OpenDatabase<"icNb">;
  readonly icSb: OpenDatabase<"icSb">;
}

/**
 * Finds a router's zone and its name in NB. If `link` names no zone, `inferZone` selects it.
 *
 * @param selectZone called if `inferZone` searches several zones and finds the router in none of them, as for
 * a deleted router. Without this function, that case is an error.
 * @throws ProblemError if the zone is unknown, ambiguous or unreadable, or if a switch is given for a router
 */
export async function resolveAttachmentContext(
  session: ChangeSession,
  link: RouterLink,
  selectZone?: () => string,
): Promise<AttachmentContext> {
  requireName("router", link.router);
  requireName("transit switch or transit router", link.transit);
  if (link.routerPort !== undefined) requireName("router port", link.routerPort);
  // The names and networks of transit router ports are chosen among those of all routing domains.
  const isTransitRouter = hasTransitRouter(session, link.transit);
  await session.refresh({
    routers: [link.zone === undefined ? link.router : `${link.zone}/${link.router}`],
    switches: [link.transit],
    names: [link.router],
    isInterconnection: isTransitRouter,
  });
  rejectSwitchAsRouter(session, link);
  const { router, zone = inferZone(session, link, selectZone) } = link;
  const nb = session.openZone("nb", zone);
  const sb = session.deployment().loadedZones.has(zone) ? session.openZone("sb", zone) : null;
  return {
    session,
    zone,
    router: hasSwitch(nb, router) ? router : resolveRouterName(nb.table("Logical_Router"), router),
    nb,
    sb,
    icNb: session.icNb,
    icSb: session.icSb,
  };
}

/**
 * Removes the prefix `ZONE/` from the names of ports and gateways. For example, `az1/gw1` becomes `gw1` in
 * zone az1. A name is left unchanged if a port has exactly that name, including the prefix.
 */
export function toLocalNames({ zone, nb }: AttachmentContext, spec: AttachRouterSpec): AttachRouterSpec {
  const isPort = (name: string) =>
    nb.table("Logical_Router_Port").index(["name"]).count(name) > 0 ||
    nb.table("Logical_Switch_Port").index(["name"]).count(name) > 0;
  const resolve = (text: string) => (isPort(text) ? text : (listLocalNames(zone, text)[0] ?? text));
  const gateways = spec.gateways?.map((gateway) => ({ ...gateway, chassis: resolve(gateway.chassis) }));
  const [routerPort, switchPort] = [spec.routerPort, spec.switchPort].map((name) => name && resolve(name));
  return { ...spec, routerPort, switchPort, gateways };
}

/** @throws PreconditionError if the name is empty */
export function requireName(subject: string, name: string): void {
  if (name === "")
    throw new PreconditionError(`the name of the ${subject} must not be empty`, { code: "invalid-argument" });
}

function hasSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return nb.table("Logical_Switch").index(["name"]).count(name) > 0;
}

function hasRouter(nb: OpenDatabase<"nb">, name: string): boolean {
  return findRoutersByName(nb.table("Logical_Router"), name).length > 0;
}

/** Checks whether a zone has a logical router or a logical switch with this name. */
export function hasRouterOrSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return hasSwitch(nb, name) || hasRouter(nb, name);
}

/** Returns a hint with the row name that is closest to a misspelled name, if there is one. */
export function suggestClosestName(name: string, rows: Iterable<{ readonly name: string }>): string[] {
  const closest = findIntendedName(
    name,
    Array.from(rows, (row) => row.name),
  );
  return closest === undefined ? [] : [`did you mean "${closest}"?`];
}

/**
 * Describes a name that the zones do not have. A transit router accepts a switch too, so the name can then be
 * either.
 *
 * @param zones default: all configured zones
 */
export function describeUnknownRouter(
  session: ChangeSession,
  { router, transit }: RouterLink,
  zones: readonly string[] = listConfiguredZones(session),
): { noun: string; hints: string[] } {
  const acceptsSwitch = hasTransitRouter(session, transit);
  const rows = zones.flatMap((zone) => {
    const nb = session.openZone("nb", zone);
    return [...nb.table("Logical_Router"), ...(acceptsSwitch ? nb.table("Logical_Switch") : [])];
  });
  return { noun: acceptsSwitch ? "router or switch" : "router", hints: suggestClosestName(router, rows) };
}

function hasTransitRouter({ icNb }: ChangeSession, name: string): boolean {
  return icNb.table("Transit_Router").index(["name"]).count(name) > 0;
}

function listConfiguredZones(session: ChangeSession): string[] {
  return [...session.deployment().zones.keys()].filter((zone) => session.getZoneEndpoints(zone)?.nb != null);
}

/** @throws PreconditionError if `link.router` names only switches, unless `link.transit` is a transit router */
function rejectSwitchAsRouter(session: ChangeSession, { zone, router: name, transit }: RouterLink): void {
  if (hasTransitRouter(session, transit)) return;
  const zones = zone === undefined ? listConfiguredZones(session) : [zone];
  const databases = zones.map((candidate) => session.openZone("nb", candidate));
  if (databases.some((nb) => hasRouter(nb, name)) || !databases.some((nb) => hasSwitch(nb, name))) return;
  const isTransitSwitch = (text: string) =>
    session.icNb.table("Transit_Switch").index(["name"]).count(text) > 0;
  if (isTransitSwitch(name))
    throw new PreconditionError(`${name} is a transit switch, not a router`, {
      code: "unknown-router",
      hints: ["name the router first, then the transit switch"],
    });
  if (isTransitSwitch(transit))
    throw new PreconditionError(`${name} is a switch, not a router`, {
      code: "unknown-router",
      hints: ["a switch can be attached only to a transit router"],
    });
  throw new PreconditionError(`unknown transit router "${transit}"`, {
    code: "unknown-transit-switch",
    hints: [
      ...suggestClosestName(transit, session.icNb.table("Transit_Router")),
      `if it was deleted, remove its port from switch ${name} with ovn-nbctl lsp-del`,
    ],
  });
}

/**
 * Selects the zone for a router that was specified without a zone. If only one zone is configured, that zone
 * is selected. Otherwise, the function looks for a zone that has a router or switch with the given name.
 *
 * @throws PreconditionError if no zone or several zones match, or if a zone that could match is unreadable
 */
function inferZone(session: ChangeSession, link: RouterLink, selectZone?: () => string): string {
  const { router } = link;
  const zones = listConfiguredZones(session);
  if (zones.length === 1 && zones[0] !== undefined) return zones[0];
  if (zones.length === 0)
    throw new PreconditionError("no zone is configured", {
      code: "invalid-config",
      hints: [{ parts: ["add a zone to ", { option: "configuredZones", values: ["ZONE"] }] }],
    });
  const [found, ...others] = zones.filter((zone) => hasRouterOrSwitch(session.openZone("nb", zone), router));
  if (found !== undefined && others.length === 0) return found;
  if (found === undefined && selectZone !== undefined) return selectZone();
  if (found === undefined) {
    const { noun, hints } = describeUnknownRouter(session, link);
    throw new PreconditionError(`unknown ${noun} "${router}"`, {
      code: "unknown-router",
      hints: [...hints, `searched zones ${zones.join(", ")}`],
    });
  }
  // Every zone has a copy of a transit router.
  if (hasTransitRouter(session, router))
    throw new PreconditionError(`${router} is a transit router`, {
      code: "invalid-argument",
      hints: ["name the router or switch first, then the transit router"],
    });
  const matches = [found, ...others];
  const isRouter = matches.every((zone) => hasRouter(session.openZone("nb", zone), router));
  throw new PreconditionError(
    `${isRouter ? "router" : "the name"} ${router} exists in several zones: ${matches.join(", ")}`,
    {
      code: "invalid-argument",
      hints: [`use ZONE/${isRouter ? "ROUTER" : "NAME"}`],
    },
  );
}

/** Returns the name under which a router reserves addresses. */
export const getReservationOwner = ({ zone, router }: Pick<AttachmentContext, "zone" | "router">) =>
  `${zone}/${router}`;

/** A change to the addresses that are reserved for a router's port. */
export interface ReservationChange {
  readonly wanted: readonly string[];
  /** The addresses of the router's other ports on the switch. These addresses stay reserved. */
  readonly kept: readonly string[];
  /** The existing switch port. It may already have some of the requested addresses. */
  readonly port?: string | undefined;
}

/**
 * Builds an edit that reserves the requested addresses for the router and releases the router's other
 * reservations on the transit switch. The edit skips any address that already has another owner. The skipped
 * addresses are reported during validation.
 */
export function buildReservationEdit(
  context: AttachmentContext,
  name: string,
  { wanted, kept, port }: ReservationChange,
): DatabaseEdit<"icNb"> {
  const owner = getReservationOwner(context);
  const ownNames = port === undefined ? [owner] : [owner, port];
  const { pool: plannedPool } = requireAddressPool(context, name);
  const original = plannedPool.reservedBy(owner);
  const free = wanted.filter((address) => plannedPool.findOtherOwner(address, ownNames) === undefined);
  const rollback: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    for (const address of pool.reservedBy(owner))
      if (!original.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
  };
  const fill: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    txn.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    for (const address of pool.reservedBy(owner))
      if (!wanted.includes(address) && !kept.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
    for (const address of free) {
      const other = pool.findOtherOwner(address, ownNames);
      if (other !== undefined)
        throw new ConflictError(`${address} was just allocated to ${other}; run the command again`);
      txn.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
    }
  };
  return { database: "icNb", zone: null, fill, rollback };
}

/**
 * Finds the router's ports on a transit switch, even if the controller has not created the switch yet.
 *
 * @throws PreconditionError if the router does not exist
 */
export function readAttachment({ nb, zone, router }: AttachmentContext, ts: string): RouterAttachment {
  const known = [...nb.table("Logical_Router")].map(({ name }) => name);
  if (!known.includes(router)) {
    const hint = buildCreationHint(router, known, { zone, argv: ["ovn-nbctl", "lr-add", router] });
    throw new PreconditionError(`unknown router "${router}" in zone ${zone}`, {
      code: "unknown-router",
      hints: [hint],
    });
  }
  const txn = nb.draft();
  ensureLocalSwitch(txn, ts);
  return findAttachment(txn, router, ts);
}
