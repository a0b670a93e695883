// Database access and address reservations for `attach` and `detach`.

import { resolveRouterName } from "#core/deployment/neutron-names";
import type { DatabaseEdit } from "#core/model/database-edit";
import { ConflictError, PreconditionError } from "#core/model/database-edit";
import { findRoutersByName, formatReservationKey } from "#core/model/index";
import type { RouterAttachment } from "#core/operations/attach/attach";
import { ensureLocalSwitch, findAttachment } from "#core/operations/attach/attach";
import type { ChangeSession, OpenDatabase } from "#core/operations/pipeline/index";
import type { Environment } from "#core/util/default-remotes";
import { formatCreationHint } from "#core/util/known-names";
import type { WriteOptions } from "../change/options.ts";
import { withChangeSession } from "../change/with-session.ts";
import { CommandError } from "../index.ts";
import { requireAddressPool } from "./address-pool.ts";

/** Options that `attach` and `detach` have in common. */
export interface AttachmentOptions extends WriteOptions {
  readonly routerPort?: string;
}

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
 * Opens the databases for a router, runs `work` and closes them.
 *
 * @param target [ZONE/]ROUTER
 */
export async function withRouter(
  target: string,
  options: AttachmentOptions,
  work: (context: AttachmentContext) => Promise<number>,
): Promise<number> {
  const [, named = null, router = ""] = /^(?:([^/]+)\/)?(.+)$/.exec(target) ?? [];
  return withChangeSession(options, (session) => {
    const zone = named ?? inferZone(session, router, process.env);
    const nb = session.openZone("nb", zone);
    const sb = session.fleet().zones.get(zone)?.view ? session.openZone("sb", zone) : null;
    return work({
      session,
      zone,
      router: hasSwitch(nb, router) ? router : resolveRouterName(nb.table("Logical_Router"), router),
      nb,
      sb,
      icNb: session.icNb,
      icSb: session.icSb,
    });
  });
}

function hasSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return [...nb.table("Logical_Switch")].some((row) => row.name === name);
}

function hasRouterOrSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return hasSwitch(nb, name) || findRoutersByName(nb.table("Logical_Router"), name).length > 0;
}

/**
 * Selects the zone for a router that was specified without a zone. The zone identified by `$OVN_NB_DB` is
 * preferred. Otherwise, if only one zone is configured, that zone is selected. Otherwise, the function looks
 * for a zone that has a router or switch with the given name.
 *
 * @throws CommandError if no zone or several zones match, or if a zone that could match is unreadable
 */
function inferZone(session: ChangeSession, router: string, environment: Environment): string {
  const getRemotes = (zone: string) => session.getZoneEndpoints(zone)?.nb?.remotes;
  const zones = [...session.fleet().zones.keys()].filter((zone) => getRemotes(zone) !== undefined);
  const current =
    zones.length === 1 ? zones[0] : zones.find((zone) => getRemotes(zone) === environment["OVN_NB_DB"]);
  if (current !== undefined) return current;
  if (zones.length === 0)
    throw new CommandError("no zone is configured", {
      hints: ["set OVN_NB_DB, create a config file or pass --az ZONE,nb=REMOTES"],
    });
  const [found, ...others] = zones.filter((zone) => hasRouterOrSwitch(session.openZone("nb", zone), router));
  if (found !== undefined && others.length === 0) return found;
  if (found === undefined)
    throw new CommandError(`unknown router "${router}"`, { hints: [`searched zones ${zones.join(", ")}`] });
  throw new CommandError(`router ${router} exists in several zones: ${[found, ...others].join(", ")}`, {
    hints: ["use ZONE/ROUTER"],
  });
}

/** Returns the name under which a router reserves addresses. */
export const getReservationOwner = ({ zone, router }: AttachmentContext) => `${zone}/${router}`;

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
    const hint = formatCreationHint(router, known, ["ovn-nbctl", "lr-add", router]);
    throw new PreconditionError(`unknown router "${router}" in zone ${zone}`, { hints: [hint] });
  }
  const txn = nb.replica.transaction();
  ensureLocalSwitch(txn, ts);
  return findAttachment(txn, router, ts);
}
