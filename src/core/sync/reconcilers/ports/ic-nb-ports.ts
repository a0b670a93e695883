/**
 * Plans the IC-SB Port_Binding for a port that is declared in IC-NB. The port may belong to a transit switch
 * or a transit router.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowRef, ZoneView } from "#core/model/index";
import { icPortRef, isColumnChanged, oldAndNewRows, symmetricDifference } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { IS_REMOTE_KEY } from "#core/schema/keys/index";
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
  /** The value for the `gateway` column of the IC-SB Port_Binding. If omitted, the column is not written. */
  readonly gateway?: string;
}

interface BindingOwnership {
  /** Whether the row is written by the holder of the IC-SB lock, regardless of which zone owns the row. */
  readonly leader: boolean;
}

/** Plans the insertion or update of a port's IC-SB row. */
export function planIcPortBinding(
  view: ZoneView,
  plan: Plan,
  port: IcPortSpec,
  binding: PortBinding | undefined,
  owner: BindingOwnership,
): void {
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
  if (view.restricted && !owner.leader && binding !== undefined && binding.availability_zone !== view.zone) {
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
  const key = isSameParent
    ? null
    : plan.tunnelKeys.allocatePortKey(port.on, name, getLocalPortOptions(view, port));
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
          ...(port.gateway === undefined ? {} : { gateway: port.gateway }),
          type: port.type,
          nb_ic_uuid: port.onUuid,
          // The row belongs to the zone that contains the port's chassis. If the port has no chassis, the
          // zone that created the row remains its owner.
          ...(owner.leader ? {} : { availability_zone: zone }),
        },
        initial: () => ({ availability_zone: zone, ...(key === null ? {} : { tunnel_key: key }) }),
        why: `${port.type}s: IC-NB ${port.subject.table} ${name} on ${port.on}`,
      },
    ],
    deletionReason: (row) => `${port.type}s: ${name} is no longer on ${row.transit_switch}`,
    leader: owner.leader,
  });
}

/**
 * Deletes this zone's IC-SB row for a port that has moved to a chassis in another zone. This is needed only
 * with RBAC, because a restricted zone cannot take over the row.
 */
export function releaseMovedPort(
  view: ZoneView,
  plan: Plan,
  port: IcPortSpec,
  chassis: string,
  binding: PortBinding | undefined,
): void {
  if (
    !view.hasRbac ||
    binding?.availability_zone !== view.zone ||
    isRouterPort(binding) !== isRouterPort(port)
  )
    return;
  if (!IS_REMOTE_KEY.get(view.sbIndexes.chassisByName.get(chassis))) return;
  const why = `${port.type}s: ${binding.logical_port} moved to chassis ${chassis} of another zone`;
  plan.delete("icSb", "Port_Binding", binding, { why, verify: ["availability_zone"] });
}

/** Returns the options of the port's NB row, if it exists. */
function getLocalPortOptions({ nbIndexes }: ZoneView, { type, subject: { name } }: IcPortSpec) {
  const { switchPortByTransitSwitchPort, routerPortByTransitRouterPort } = nbIndexes;
  const index =
    type === "transit-switch-port" ? switchPortByTransitSwitchPort : routerPortByTransitRouterPort;
  return index.get(name)?.options;
}

/**
 * Returns `binding` if it is on the expected transit switch or router and has the expected type. Otherwise
 * returns undefined.
 */
export function getUsableBinding(
  binding: PortBinding | undefined,
  port: Pick<IcPortSpec, "type" | "on">,
): PortBinding | undefined {
  if (binding === undefined || binding.transit_switch !== port.on) return undefined;
  return isRouterPort(binding) === isRouterPort(port) ? binding : undefined;
}

function isRouterPort(port: { readonly type: string | null }): boolean {
  return port.type === "transit-router-port";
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
