/**
 * Plans the IC-SB Port_Binding for a port that is declared in IC-NB. The port may belong to a transit switch
 * or a transit router.
 *
 * The zone that has the port's chassis registers the port. A port without a chassis is local to every zone, and the
 * holder of the IC-SB lock registers it, so that all zones use the same tunnel key.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowChange, RowRef, ZoneView } from "#core/model/index";
import {
  icPortRef,
  isColumnChanged,
  isLocalChassis,
  joinKey,
  oldAndNewRows,
  symmetricDifference,
} from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { IS_REMOTE_KEY, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Plan, Watch } from "#core/sync/plan/index";
import { reconcileRows } from "#core/sync/plan/index";

/** The desired IC-SB state of a port. */
export interface IcPortSpec {
  readonly type: "transit-switch-port" | "transit-router-port";
  readonly subject: RowRef;
  /** The name of the port's transit switch or router. `onUuid` is the UUID of the same switch or router. */
  readonly on: string;
  readonly onUuid: Uuid;
  readonly address: string;
  /** The name of the port's chassis. Empty if the port is local to every zone. */
  readonly chassis: string;
  /** The zone's NB row for the port, if it exists on the right switch or router. */
  readonly copy: LogicalSwitchPort | LogicalRouterPort | undefined;
}

/**
 * Plans this zone's writes to a port's IC-SB row.
 *
 * @returns the tunnel key for the zone's NB row, or undefined if the zone must not have that row
 */
export function planIcPortBinding(view: ControllerView, plan: Plan, port: IcPortSpec): string | undefined {
  const binding = view.icSbIndexes.portByName.get(port.subject.name);
  if (port.chassis === "" ? view.leader : isLocalChassis(view, port.chassis))
    registerPort(view, plan, port, binding);
  else releaseMovedPort(view, plan, port, binding);
  if (binding === undefined) return findKeyOfMovingPort(view, port);
  // The NB row does not depend on the Chassis row, which a restart of ovn-controller can delete.
  const isUsable = binding.transit_switch === port.on && isRouterPort(binding) === isRouterPort(port);
  return isUsable ? String(binding.tunnel_key) : undefined;
}

/**
 * Returns the key of a port that its former zone has released, and that its new zone has yet to register. Deleting
 * the NB row meanwhile would lose the settings that the CMS has added, such as its port groups.
 */
function findKeyOfMovingPort(view: ZoneView, port: IcPortSpec): string | undefined {
  const { on, chassis, copy } = port;
  const key = TUNNEL_KEY_OPTION.get(copy);
  // Only a switch port is released for an absent chassis; see `hasLeftZone`.
  const mayBeMoving = !isRouterPort(port) || view.sbIndexes.chassisByName.has(chassis);
  if (key === undefined || !mayBeMoving) return undefined;
  return view.icSbIndexes.portBySwitchAndKey.has(joinKey(on, key)) ? undefined : key;
}

function registerPort(view: ZoneView, plan: Plan, port: IcPortSpec, binding: PortBinding | undefined): void {
  // The holder of the IC-SB lock writes the row, whichever zone owns it.
  const leader = port.chassis === "";
  const { name } = port.subject;
  if (binding !== undefined && isRouterPort(binding) !== isRouterPort(port)) {
    plan.warn({
      reason: "port-name-taken",
      text: `${port.subject.table} ${name}: IC-SB already has a port with this name on ${binding.transit_switch}: rename one of them`,
      subject: port.subject,
      decidedBy: icPortRef(binding),
    });
    return;
  }
  if (view.restricted && binding !== undefined && binding.availability_zone !== view.zone) {
    const former = view.icSb.Availability_Zone.follow(binding.availability_zone)?.name;
    plan.warn({
      reason: "port-not-released",
      text:
        `${port.subject.table} ${name}: waiting for zone ${former} to delete its IC-SB Port_Binding; if that zone ` +
        `is down or runs OVN's controller, run: ovn-ic-sbctl destroy Port_Binding ${binding._uuid}`,
      subject: port.subject,
      decidedBy: icPortRef(binding),
    });
    return;
  }
  const isSameParent = binding?.transit_switch === port.on;
  const key = isSameParent ? null : plan.tunnelKeys.allocatePortKey(port.on, name, port.copy?.options);
  if (!isSameParent && key === null) {
    plan.warn({
      reason: "no-free-tunnel-key",
      text: `${port.subject.table} ${name}: no free tunnel key on ${port.on}`,
      subject: port.subject,
    });
    return;
  }
  const zone = view.zone ?? "";
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Port_Binding",
    existing: binding === undefined ? [] : [binding],
    matchKeys: (row) => [row.transit_switch],
    desired: [
      {
        keys: [port.on],
        columns: {
          logical_port: name,
          transit_switch: port.on,
          address: port.address,
          ...(isRouterPort(port) ? {} : { gateway: port.chassis }),
          type: port.type,
          nb_ic_uuid: port.onUuid,
          // The row belongs to the zone that contains the port's chassis. If the port has no chassis, the
          // zone that created the row remains its owner.
          ...(leader ? {} : { availability_zone: zone }),
        },
        initial: () => ({ availability_zone: zone, ...(key === null ? {} : { tunnel_key: key }) }),
        why: `${port.type}s: IC-NB ${port.subject.table} ${name} on ${port.on}`,
      },
    ],
    deletionReason: (row) => `${port.type}s: ${name} is no longer on ${row.transit_switch}`,
    leader,
  });
}

/**
 * Deletes this zone's IC-SB row for a port that has moved to a chassis outside the zone. Neither OVN's controller nor
 * a zone that RBAC restricts can take over the row.
 */
function releaseMovedPort(
  view: ZoneView,
  plan: Plan,
  port: IcPortSpec,
  binding: PortBinding | undefined,
): void {
  if (binding?.availability_zone !== view.zone || isRouterPort(binding) !== isRouterPort(port)) return;
  if (!hasLeftZone(view, port, binding)) return;
  const why = `${port.type}s: ${binding.logical_port} moved to chassis ${port.chassis}, which is not in this zone`;
  plan.delete("icSb", "Port_Binding", binding, { why, verify: ["availability_zone"] });
}

/**
 * Checks whether a port that is not on a local chassis has moved. Its chassis may instead be restarting, which deletes
 * the Chassis row.
 *
 * Waiting for a remote chassis can deadlock: OVN 26.09 inserts a gateway and its ports in one transaction, which the
 * old row makes fail. A switch port's row names its previous chassis, so the move shows without the new one. A router
 * port's row has no gateway.
 */
function hasLeftZone(view: ZoneView, port: IcPortSpec, binding: PortBinding): boolean {
  if (IS_REMOTE_KEY.get(view.sbIndexes.chassisByName.get(port.chassis))) return true;
  return !isRouterPort(port) && port.chassis !== "" && port.chassis !== binding.gateway;
}

function isRouterPort(port: { readonly type: string | null }): boolean {
  return port.type === "transit-router-port";
}

/** Returns the tunnel keys that a change to an IC-SB port takes or frees. */
export function listChangedKeys(change: RowChange<PortBinding>): string[] {
  return isColumnChanged(change, "tunnel_key") || isColumnChanged(change, "transit_switch")
    ? oldAndNewRows(change).map((row) => String(row.tunnel_key))
    : [];
}

/**
 * Creates a watch for chassis changes. When a chassis becomes local or stops being local, the watch returns
 * the ports on that chassis.
 */
export function createChassisWatch(
  portsOn: (view: ZoneView, chassis: string) => Iterable<string>,
): Watch<{ readonly name: string; readonly other_config: ReadonlyMap<string, string> }> {
  const state = (
    row: { readonly name: string; readonly other_config: ReadonlyMap<string, string> } | null,
  ) => (row === null ? "" : `${row.name} ${IS_REMOTE_KEY.get(row)}`);
  return (change, view) => {
    if (state(change.old) === state(change.new)) return [];
    return oldAndNewRows(change).flatMap(({ name }) => [...portsOn(view, name)]);
  };
}

/**
 * Creates a watch for changes to a transit switch or router. The watch returns the added and removed ports.
 * If the switch or router was renamed, the watch returns all of its ports.
 */
export function createPortParentWatch(
  table: "Transit_Switch_Port" | "Transit_Router_Port",
): Watch<{ readonly name: string; readonly ports: readonly Uuid[] }> {
  return (change, view, batch) => {
    const uuids = isColumnChanged(change, "name")
      ? oldAndNewRows(change).flatMap((row) => [...row.ports])
      : symmetricDifference(change.old?.ports, change.new?.ports);
    return uuids.flatMap(
      (uuid) => (view.icNb[table].get(uuid) ?? batch.getOldRow("icNb", table, uuid))?.name ?? [],
    );
  };
}
