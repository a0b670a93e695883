// Database access and address reservations for `attach` and `detach`.

import type { DatabaseEdit } from "#core/admin/index";
import { ConflictError } from "#core/admin/index";
import { formatReservationKey } from "#core/model/index";
import type { Environment } from "#core/util/default-remotes";
import type { WriteOptions } from "../change/options.ts";
import type { ChangeSession, OpenDatabase } from "../change/session.ts";
import { withChangeSession } from "../change/session.ts";
import { CommandError } from "../index.ts";
import { requireAddressPool } from "./address-pool.ts";

/** Options that `attach` and `detach` have in common. */
export interface AttachmentOptions extends WriteOptions {
  readonly routerPort?: string;
}

/** A router (or switch) of a zone, and the databases that its attachments are stored in. */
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
    return work({ session, zone, router, nb, sb, icNb: session.icNb, icSb: session.icSb });
  });
}

/**
 * Selects the zone for a router given without one: the zone of `$OVN_NB_DB`, else the only configured zone,
 * else the only zone with a router or switch of that name.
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
    throw new CommandError(
      "no zone is configured\nhint: set OVN_NB_DB, create a config file or pass --az ZONE,nb=REMOTES",
    );
  const [found, ...others] = zones.filter((zone) => {
    const nb = session.openZone("nb", zone);
    return [...nb.table("Logical_Router"), ...nb.table("Logical_Switch")].some(({ name }) => name === router);
  });
  if (found !== undefined && others.length === 0) return found;
  throw new CommandError(
    found === undefined
      ? `unknown router "${router}"\nhint: searched zones ${zones.join(", ")}`
      : `router ${router} exists in several zones: ${[found, ...others].join(", ")}\nhint: use ZONE/ROUTER`,
  );
}

/** Returns the name under which a router reserves addresses. */
export const getReservationOwner = ({ zone, router }: AttachmentContext) => `${zone}/${router}`;

/**
 * Builds the edit that sets the router's address reservations on a transit switch to exactly `wanted`.
 *
 * @param port the router's existing port on the switch, which may already have some of the wanted addresses
 */
export function buildReservationEdit(
  context: AttachmentContext,
  name: string,
  wanted: readonly string[],
  port?: string,
): DatabaseEdit<"icNb"> {
  const owner = getReservationOwner(context);
  const original = requireAddressPool(context, name).pool.reservedBy(owner);
  const rollback: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    for (const address of pool.reservedBy(owner))
      if (!original.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
  };
  const fill: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    txn.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    const taken = pool.allocations.find(
      ({ address, owner: holder }) => wanted.includes(address) && holder !== owner && holder !== port,
    );
    if (taken !== undefined)
      throw new ConflictError(`${taken.address} was just allocated to ${taken.owner}; run the command again`);
    for (const address of pool.reservedBy(owner))
      if (!wanted.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
    for (const address of wanted)
      txn.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
  };
  return { database: "icNb", zone: null, fill, rollback };
}
