/**
 * The port quota and the checks for port name conflicts. The name checks apply to ports from other zones or
 * from IC-NB.
 */

import type { RowRef, ZoneView } from "#core/model/index";
import {
  formatRedirectPortName,
  isIcNbManagedPort,
  parseRedirectPortName,
  routerPortRef,
  switchPortRef,
} from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { MAX_PORTS_OPTION } from "#core/schema/keys/index";
import type { Plan } from "#core/sync/plan/index";
import { Quota } from "../shared/quota.ts";
import type { Rejection } from "../shared/rejection.ts";

/**
 * Limits the number of ports that a zone can have on transit switches. Ports that are declared in IC-NB do
 * not count.
 */
export const PORT_QUOTA = new Quota<PortBinding>({
  resource: "ports",
  option: MAX_PORTS_OPTION,
  countRows: (view, zone) => view.icSbIndexes.portByZone.count(zone),
  listRows: (view, zone) =>
    view.icSbIndexes.portByZone
      .find(zone)
      .filter((binding) => !isIcNbManagedPort(view, binding.logical_port, binding)),
  identityColumns: ["logical_port", "type"],
  isImported: (view, { logical_port: name }) => view.nbIndexes.remotePortByName.has(name),
});

/**
 * Returns the SB port names that a router port uses: the name of the router port and the name of its
 * chassisredirect port.
 */
export function namesReservedBy(routerPort: string): string[] {
  return [routerPort, formatRedirectPortName(routerPort)];
}

/** A port that the controller wants to create in NB. */
export interface PortRequest {
  readonly name: string;
  readonly table: "Logical_Switch_Port" | "Logical_Router_Port";
  /** Whether the port already exists. If it does, an SB binding with the same name is not a conflict. */
  readonly exists: boolean;
  /** The port's description in messages. */
  readonly description: string;
}

/**
 * Rejects a port whose name is already in use. Switch ports and router ports share one namespace, so a switch
 * port can conflict with a router port. A port can also conflict with a port that northd generates. Returns
 * null if the name is free.
 */
export function checkPortName(view: ZoneView, plan: Plan, port: PortRequest): Rejection | null {
  const conflict = findNameConflict(view, port);
  if (conflict === null) return null;
  plan.reject({
    reason: "port-name-taken",
    text: `cannot create ${port.description}: ${conflict.text}`,
    subject: conflict.subject,
  });
  return { reason: "port-name-taken", decidedBy: conflict.subject };
}

function findNameConflict(
  view: ZoneView,
  { name, table, exists }: PortRequest,
): { readonly subject: RowRef; readonly text: string } | null {
  if (table === "Logical_Switch_Port") {
    const own = view.nbIndexes.routerPortByName.get(name);
    if (own !== undefined) return { subject: routerPortRef(own), text: "a router port has this name" };
  } else {
    const own = view.nbIndexes.switchPortByName.get(name);
    if (own !== undefined) return { subject: switchPortRef(own), text: "a switch port has this name" };
  }
  const routerPort = parseRedirectPortName(name);
  if (routerPort !== null && view.nbIndexes.routerPortByName.has(routerPort))
    return {
      subject: { database: "nb", table, uuid: "", name },
      text: `the name is reserved for the chassisredirect port of router port ${routerPort}`,
    };
  const sbBinding = view.sbIndexes.portByName.get(name);
  if (exists || sbBinding === undefined || sbBinding.type === "remote") return null;
  return {
    subject: { database: "sb", table: "Port_Binding", uuid: sbBinding._uuid, name },
    text: `an SB Port_Binding of type "${sbBinding.type}" has this name`,
  };
}
