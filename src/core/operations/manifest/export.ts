import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import { UNNAMED_ZONE } from "#core/deployment/state/fleet-state";
import { findTransitSwitchOfRouterPort } from "#core/deployment/transit-ports";
import { hasGatewayChassis, isReservationKey, listRouterPorts } from "#core/model/index";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { GatewayChassis, HAChassis } from "#core/schema/nb";
import { ProblemError } from "#core/util/problem";
import { getConfiguredPriority } from "../gateway/gateway-drain.ts";
import type { AttachmentManifest, Manifest, ZoneManifest } from "./manifest.ts";
import { getUndrainedOptions, isOwnershipKey } from "./ownership.ts";

/**
 * Exports the current configuration as a manifest, like `ovn-icctl export`. Omits unnamed and unavailable zones.
 *
 * @throws ProblemError if IC-NB is unavailable
 * @example const manifest = exportManifest(await session.read());
 */
export function exportManifest(fleet: FleetState): Manifest {
  // Refuse to export if IC-NB is unavailable. The manifest would be incomplete, and `apply --prune` would
  // later delete everything that is missing from the manifest.
  if (!fleet.isAvailable("icNb"))
    throw new ProblemError("cannot read IC-NB", { hints: ["run `ovn-icctl status` for details"] });
  const { ic, zones } = fleet;
  const { Transit_Switch, Transit_Switch_Port, Transit_Router, Transit_Router_Port, IC_NB_Global } = ic.icNb;
  const switches = [...Transit_Switch].map((row) => {
    const ports = row.ports.flatMap((uuid) => Transit_Switch_Port.get(uuid) ?? []);
    const described = ports.map(({ name, type, peer, chassis, addresses, other_config, external_ids }) => {
      const maps = { other_config: exportMap(other_config), external_ids: exportMap(external_ids) };
      return [name, omitEmpty({ type, peer, chassis, addresses, ...maps })] as const;
    });
    return [row.name, exportTransit(row, described)] as const;
  });
  const routers = [...Transit_Router].map((row) => {
    const ports = row.ports.flatMap((uuid) => Transit_Router_Port.get(uuid) ?? []);
    const described = ports.map(
      ({ name, mac, chassis, networks, other_config }) =>
        [name, omitEmpty({ mac, chassis, networks, other_config: exportMap(other_config) })] as const,
    );
    return [row.name, exportTransit(row, described)] as const;
  });
  const readable = [...zones.values()].filter(({ name, view }) => view !== null && name !== UNNAMED_ZONE);
  return {
    version: 1,
    ...omitEmpty({
      options: exportMap(IC_NB_Global.first()?.options ?? new Map()),
      transit_switches: toSortedRecord(switches),
      transit_routers: toSortedRecord(routers),
      zones: toSortedRecord(readable.map((zone) => [zone.name, exportZone(zone)] as const)),
    }),
  };
}

function exportTransit<T>(
  { other_config, external_ids }: Pick<TransitSwitch, "other_config" | "external_ids">,
  ports: readonly (readonly [string, T])[],
) {
  const maps = { other_config: exportMap(other_config), external_ids: exportMap(external_ids) };
  return omitEmpty({ ...maps, ports: toSortedRecord(ports) });
}

const IC_OPTION_PATTERN = /^ic-/;

function exportZone({ view }: ZoneState): ZoneManifest {
  if (view === null) return {};
  const groups = new Map<string, Record<string, number>>();
  const routers = [...view.nb.Logical_Router].flatMap((router) => {
    const { name, options } = router;
    const attachments = new Map<string, AttachmentManifest[]>();
    for (const port of listRouterPorts(view, router).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const switchPort = view.nbIndexes.switchPortByRouterPort.get(port.name);
      const transitSwitch = findTransitSwitchOfRouterPort(view, port);
      if (switchPort === undefined || transitSwitch === undefined) continue;
      const group = view.nb.HA_Chassis_Group.get(port.ha_chassis_group ?? "");
      const gateways = port.gateway_chassis.flatMap((uuid) => view.nb.Gateway_Chassis.get(uuid) ?? []);
      const members = group?.ha_chassis.flatMap((uuid) => view.nb.HA_Chassis.get(uuid) ?? []) ?? [];
      if (group !== undefined) groups.set(group.name, exportPriorities(members));
      const attachment = {
        ...omitEmpty({
          router_port: port.name,
          switch_port: switchPort.name,
          networks: port.networks,
          mac: port.mac,
          gateway_chassis: exportPriorities(gateways),
          ha_chassis_group: group?.name ?? "",
          options: exportMap(port.options),
        }),
        // Without an explicit empty value, `apply` would give the port the default gateways.
        ...(hasGatewayChassis(port) ? {} : { gateway_chassis: {} }),
      };
      attachments.set(transitSwitch, [...(attachments.get(transitSwitch) ?? []), attachment]);
    }
    const joined = [...attachments].map(([ts, [first = {}, ...more]]) => {
      return [ts, more.length === 0 ? first : [first, ...more]] as const;
    });
    const exported = omitEmpty({
      options: exportMap(options, IC_OPTION_PATTERN),
      transit_switches: toSortedRecord(joined),
    });
    return Object.keys(exported).length === 0 ? [] : [[name, exported] as const];
  });
  const zone = { ha_chassis_groups: toSortedRecord([...groups]), routers: toSortedRecord(routers) };
  return omitEmpty({ options: exportMap(getUndrainedOptions(view.options), IC_OPTION_PATTERN), ...zone });
}

/** Exports the configured priorities, because a drain is temporary and is not part of a manifest. */
function exportPriorities(gateways: readonly (GatewayChassis | HAChassis)[]): Record<string, number> {
  return toSortedRecord(gateways.map((row) => [row.chassis_name, getConfiguredPriority(row)] as const));
}

/** Checks whether a key stores a tool's internal state rather than configuration. */
function isBookkeepingKey(key: string): boolean {
  return isOwnershipKey(key) || isReservationKey(key) || key.startsWith("incus-allocation-");
}

/** Exports the entries that match `keys`, except for bookkeeping keys. */
function exportMap(map: ReadonlyMap<string, string>, keys = /^/): Record<string, string> {
  return toSortedRecord([...map].filter(([key]) => keys.test(key) && !isBookkeepingKey(key)));
}

function toSortedRecord<T>(entries: readonly (readonly [string, T])[]): Record<string, T> {
  return Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Omits undefined values and empty strings, arrays and objects. */
function omitEmpty<T extends object>(columns: T): Partial<T> {
  const isNonEmpty = (value: unknown) =>
    value !== "" &&
    value !== undefined &&
    !(typeof value === "object" && value !== null && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(columns).filter(([, value]) => isNonEmpty(value))) as Partial<T>;
}
