/**
 * Ports that come from elsewhere, another zone or IC-NB, never take a name that means something here; and how
 * many ports another zone may have.
 */
import type { RowRef, ZoneView } from "#core/model/index";
import { isIcNbManagedPort, routerPortRef, switchPortRef } from "#core/model/index";
import type { Plan } from "#core/reconcile/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { Quota } from "../shared/quota.ts";
import type { Rejection } from "../shared/rejection.ts";

/** Ports of a zone on transit switches, but for those that IC-NB asks for. */
export const PORT_QUOTA = new Quota<PortBinding>({
  resource: "ports",
  option: "ic-max-ports",
  countRows: (view, zone) => view.icSbIndexes.portByZone.count(zone),
  listRows: (view, zone) =>
    view.icSbIndexes.portByZone
      .find(zone)
      .filter((binding) => !isIcNbManagedPort(view, binding.logical_port, binding)),
  identityColumns: ["logical_port", "type"],
  isImported: (view, { logical_port: name }) => view.nbIndexes.remotePortByName.has(name),
});

/** What northd calls the port by which a router port is bound to its gateway. */
const CHASSIS_REDIRECT_PREFIX = "cr-";

/** Returns the names that a router port occupies in SB: its own and that of its chassisredirect port. */
export function namesReservedBy(routerPort: string): string[] {
  return [routerPort, CHASSIS_REDIRECT_PREFIX + routerPort];
}

/** A port that is to be made here. */
export interface PortRequest {
  readonly name: string;
  /** What it becomes. */
  readonly table: "Logical_Switch_Port" | "Logical_Router_Port";
  /** Whether it has been made: then what SB has by that name is its own. */
  readonly exists: boolean;
  /** Who asks for it, for people. */
  readonly description: string;
}

/**
 * Refuses a port whose name is in use here: by a port of the other sort, since northd has one name space for
 * both, or by one that northd makes itself. Returns null if the name is free.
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
  const routerPort = name.slice(CHASSIS_REDIRECT_PREFIX.length);
  if (name.startsWith(CHASSIS_REDIRECT_PREFIX) && view.nbIndexes.routerPortByName.has(routerPort))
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
