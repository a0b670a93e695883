// Database access and address reservations for `attach` and `detach`.

import type { DatabaseEdit } from "#core/admin/index";
import { ConflictError } from "#core/admin/index";
import { formatReservationKey } from "#core/model/index";
import { withClients } from "../databases/client-pool.ts";
import type { EndpointOptions } from "../databases/endpoints.ts";
import { requireAddressPool } from "./address-pool.ts";
import type { ConfirmAndApplyOptions } from "./confirm-and-apply.ts";
import type { OpenDatabase } from "./open-database.ts";
import { ATTACHED_ZONE_TABLES, ATTACHMENT_TABLES, openDatabase } from "./open-database.ts";
import { inferZone, openZoneNb } from "./open-zone.ts";

/** Options that `attach` and `detach` have in common. */
export interface AttachmentOptions extends EndpointOptions, ConfirmAndApplyOptions {
  readonly routerPort?: string;
}

/** A router (or switch) of a zone, and the databases that its attachments are stored in. */
export interface AttachmentContext {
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
  return withClients(options, async (clients, endpoints) => {
    const { timeout } = options;
    const own = named === null ? await inferZone(router, clients, endpoints, process.env, timeout) : null;
    const name = named ?? own?.name ?? null;
    const sbEndpoint = (own ?? endpoints.zones.find((zone) => zone.name === name))?.sb ?? null;
    const [nb, sb, icNb, icSb] = await Promise.all([
      openZoneNb(clients, endpoints, name, ATTACHMENT_TABLES, timeout),
      sbEndpoint === null ? null : openDatabase(clients, "sb", sbEndpoint, { Chassis: true }, timeout),
      openDatabase(clients, "icNb", endpoints.icNb, TRANSIT_TABLES, timeout),
      openDatabase(clients, "icSb", endpoints.icSb, ATTACHED_ZONE_TABLES, timeout),
    ]);
    const zone = [...nb.table("NB_Global")][0]?.name ?? "";
    return await work({ zone, router, nb, sb, icNb, icSb });
  });
}

const TRANSIT_TABLES = { Transit_Switch: true, Transit_Router: true, Transit_Router_Port: true } as const;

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
  const fill: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    const owner = getReservationOwner(context);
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
  return { database: "icNb", zone: null, fill };
}
