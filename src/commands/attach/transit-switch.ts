import type { Transaction } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import type { AttachmentSpec, DatabaseEdit } from "#core/admin/index";
import { ensureAttachment, ensureLocalSwitch, findAttachment } from "#core/admin/index";
import type { Schemas } from "#core/model/index";
import { requireAddressPool } from "../shared/admin/address-pool.ts";
import type { AttachmentContext } from "../shared/admin/attachment.ts";
import { buildReservationEdit } from "../shared/admin/attachment.ts";
import { chooseAddresses, validateAttachOptions } from "./addresses.ts";
import type { AttachOptions } from "./options.ts";
import { suggestGateways } from "./options.ts";

/**
 * Plans the attachment of a router to a transit switch.
 *
 * @throws PreconditionError if the options are invalid
 */
export function planSwitchAttach(
  context: AttachmentContext,
  ts: string,
  options: AttachOptions,
): DatabaseEdit[] {
  const { zone, router, nb } = context;
  const { pool } = requireAddressPool(context, ts);
  // The zone's controller normally creates the logical switch that represents the transit switch.
  const prerequisite = (txn: Transaction<Schemas["nb"]>): void => ensureLocalSwitch(txn, ts);
  const txn = nb.replica.transaction();
  prerequisite(txn);
  const [ports = null] = findAttachment(txn, router, ts).ports;
  validateAttachOptions(context, ts, ports, pool, options);
  const { address = [], mac = "" } = options;
  const hasExplicitAddress = address.length > 0;
  const networks = hasExplicitAddress ? address : ports === null ? chooseAddresses(context, ts, pool) : null;
  const desired: AttachmentSpec = {
    router,
    transitSwitch: ts,
    routerPort: options.routerPort ?? `lrp-${router}-${ts}`,
    switchPort: options.switchPort ?? chooseSwitchPortName(context, ts),
    networks,
    mac: mac === "" ? null : mac,
    gateways: options.gateway?.length ? options.gateway : null,
    suggested: suggestGateways(context),
    options: buildRouteFilterOptions(options),
    routes: options.routes,
  };
  const fill: DatabaseEdit<"nb">["fill"] = (txn) => {
    ensureAttachment(txn, desired);
  };
  const attachEdit: DatabaseEdit<"nb"> = { database: "nb", zone, prerequisite, fill };
  if (networks === null || (ports !== null && datumEquals([...networks].sort(), ports.router.networks)))
    return [attachEdit];
  // Reserve the addresses first, so that a concurrent command cannot allocate them.
  return [buildReservationEdit(context, ts, networks, ports?.switch.name), attachEdit];
}

/** Returns the router port options to set. A null value removes the option. */
function buildRouteFilterOptions({ advertise, learn, tag }: AttachOptions): Map<string, string | null> {
  const requested = [
    ["ic-route-filter-adv", advertise === "" ? null : advertise],
    ["ic-route-filter-learn", learn === "" ? null : learn],
    ["ic-route-tag", tag === "none" ? null : tag],
  ] as const;
  return new Map(requested.flatMap(([option, value]) => (value === undefined ? [] : [[option, value]])));
}

/** Port names must be unique across all zones. */
function chooseSwitchPortName({ zone, router, icSb }: AttachmentContext, ts: string): string {
  const name = `lsp-${ts}-${router}`;
  const port = icSb.table("Port_Binding").index(["logical_port"]).get(name);
  const owner = port === undefined ? undefined : icSb.table("Availability_Zone").get(port.availability_zone);
  return owner === undefined || owner.name === zone ? name : `lsp-${ts}-${zone}-${router}`;
}
