import type { Uuid } from "ovsdb-client-ts";
import { hasGatewayChassis, isReservationKey } from "#core/model/index";
import { holdsSecret } from "#core/model/secrets/map-values";
import {
  isOwnershipKey,
  OWNERSHIP_RECORD_PREFIX,
  parseOwnershipRecord,
  parseRecordKey,
} from "#core/model/tables/ownership-keys";
import { INCUS_ALLOCATION_KEY_PREFIX } from "#core/model/transit/address-reservations";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import { is, requireArguments } from "#core/util/arguments";
import { compareNatural } from "#core/util/natural-order";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { UNNAMED_ZONE } from "#core/util/zone-name";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DOMAIN_SELECTOR } from "#deployment/state/deployment-scope";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { DEPLOYMENT, listPeerZones } from "#deployment/state/deployment-state";
import { isTransitSettingKey } from "./apply-ic.ts";
import { listGroupPriorities, listLivePorts, listPriorities } from "./existing-ports.ts";
import type { ExportedObjects } from "./exported-tenants.ts";
import { listExportedObjects } from "./exported-tenants.ts";
import type { AttachmentManifest, ChassisPriorities, KeyValues, Manifest, ZoneManifest } from "./manifest.ts";
import { MAP_COLUMNS } from "./manifest.ts";
import { getUndrainedOptions } from "./ownership.ts";
import { chooseManifestName, listSharedSwitches, selectTenantRows } from "./tenant-rows.ts";

/** Selects the rows to export. */
type RowFilter = (row: { readonly _uuid: Uuid }) => boolean;

/**
 * Exports the current configuration as a manifest, like `ovn-icctl export`. Omits unnamed and unavailable zones,
 * and the keys whose values are secrets by the rules of ovn-icctl-gather(8).
 *
 * With a `selector`, the manifest has a name and describes only the selected tenants: it omits global and zone
 * options, and only refers to the HA chassis groups that other ports share. For a tenant of a hub (`shared: true`),
 * it also omits the hub and the other tenants, unless the selector names the hub.
 *
 * @param deployment the whole deployment, because a part of it does not show which rows are shared
 * @throws ProblemError if IC-NB is unavailable, if a selected name is unknown, or if `deployment` is only a part
 * @example const manifest = exportManifest(await session.read());
 */
export function exportManifest(
  deployment: DeploymentState,
  selector: DomainSelector | null = null,
): Manifest {
  requireArguments(arguments, { deployment: DEPLOYMENT, selector: is.nullable(DOMAIN_SELECTOR) });
  return buildExport(deployment, selector).manifest;
}

/** Like `exportManifest`, but also returns the path of each omitted secret, such as `options.api_password`. */
export function buildExport(
  deployment: DeploymentState,
  selector: DomainSelector | null,
): { readonly manifest: Manifest; readonly secrets: readonly string[] } {
  const secrets: string[] = [];
  const omitSecrets = (node: unknown, path: readonly string[]): unknown => {
    if (typeof node !== "object" || node === null) return node;
    if (Array.isArray(node)) return node.map((item, i) => omitSecrets(item, [...path, String(i)]));
    const isMap = MAP_COLUMNS.includes(path.at(-1) ?? "");
    const entries = Object.entries(node).flatMap(([key, value]) => {
      if (!isMap || typeof value !== "string" || !holdsSecret(key, value))
        return [[key, omitSecrets(value, [...path, key])]];
      secrets.push([...path, key].join("."));
      return [];
    });
    return Object.fromEntries(entries);
  };
  // The cast is safe because only keys of map columns are removed.
  return { manifest: omitSecrets(exportSelection(deployment, selector), []) as Manifest, secrets };
}

function exportSelection(deployment: DeploymentState, selector: DomainSelector | null): Manifest {
  // Refuse to export if IC-NB is unavailable. The manifest would be incomplete, and `apply --prune` would
  // later delete everything that is missing from the manifest.
  if (!deployment.isAvailable("icNb"))
    throw new ProblemError("cannot read IC-NB", {
      code: "unreachable",
      hints: [`run \`${suggestCommand("status")}\` for details`],
    });
  if (deployment.scope !== null)
    throw new ProblemError("cannot export a state that contains only some routing domains", {
      code: "invalid-argument",
      hints: ["pass the whole deployment and a selector"],
    });
  if (selector === null) return { version: 1, ...exportRows(deployment, () => true) };
  const objects = listExportedObjects(deployment, selector);
  const rows = selectTenantRows(deployment, objects);
  const name = chooseManifestName(deployment, objects, rows);
  const { transit_switches, ...sections } = exportRows(deployment, ({ _uuid }) => rows.has(_uuid));
  const switches = { ...exportSharedAssertions(deployment, objects, name), ...transit_switches };
  return {
    version: 1,
    name,
    ...omitEmpty({ transit_switches: toSortedRecord(Object.entries(switches)) }),
    ...sections,
  };
}

/** Exports the assertions that `owner` has stored on the switches that it shares. `apply` would otherwise remove them. */
function exportSharedAssertions({ ic }: DeploymentState, objects: ExportedObjects, owner: string) {
  return Object.fromEntries(
    listSharedSwitches(ic, objects).flatMap(({ name, external_ids }) =>
      listStoredAssertions(external_ids)
        .filter(({ manifest, assertions }) => manifest === owner && assertions.length > 0)
        .map(({ assertions }) => [name, { assertions }] as const),
    ),
  );
}

function exportRows({ ic, loadedZones }: DeploymentState, isSelected: RowFilter): Omit<Manifest, "version"> {
  const { Transit_Switch, Transit_Switch_Port, Transit_Router, Transit_Router_Port, IC_NB_Global } = ic.icNb;
  const switches = [...Transit_Switch].filter(isSelected).map((row) => {
    const ports = Transit_Switch_Port.follow(row.ports);
    const described = ports.map((port) => {
      const { name, type, peer, chassis, addresses } = port;
      const maps = exportTransitMaps(port);
      const columns = omitEmpty({ type, peer, chassis, addresses, ...maps });
      return [
        name,
        { ...columns, ...listClearedColumns(port.external_ids, { type, peer, chassis }) },
      ] as const;
    });
    const assertions = listStoredAssertions(row.external_ids)
      .toSorted((a, b) => compareNatural(a.manifest, b.manifest))
      .flatMap((stored) => stored.assertions);
    return [row.name, { ...exportTransit(row, described), ...omitEmpty({ assertions }) }] as const;
  });
  const routers = [...Transit_Router].filter(isSelected).map((row) => {
    const ports = Transit_Router_Port.follow(row.ports);
    const described = ports.map(({ name, mac, chassis, networks, other_config: config }) => {
      const other_config = exportMap(config, listRecordedKeys(config, "other_config"));
      const columns = omitEmpty({ mac, chassis, networks, other_config });
      return [name, { ...columns, ...listClearedColumns(config, { chassis }) }] as const;
    });
    return [row.name, exportTransit(row, described)] as const;
  });
  const readable = [...loadedZones.values()].filter(({ name }) => name !== UNNAMED_ZONE);
  const sections = readable.map((zone) => [zone.name, exportZone(zone, isSelected)] as const);
  const [global] = [...IC_NB_Global].filter(isSelected);
  return omitEmpty({
    options: global ? exportOptions(global) : {},
    transit_switches: toSortedRecord(switches),
    transit_routers: toSortedRecord(routers),
    // A tenant's manifest does not depend on the zones in which the tenant has nothing.
    zones: toSortedRecord(sections.filter(([, section]) => section !== null)),
  });
}

type TransitMaps = Pick<TransitSwitch, "other_config" | "external_ids">;

function exportTransit<T>(row: TransitMaps, ports: readonly (readonly [string, T])[]) {
  const shared = isSharedTransit(row);
  const isListed = shared || listRecordedKeys(row.external_ids, "external_ids").has(SHARED_TRANSIT_KEY.name);
  return omitEmpty({ ...(isListed && { shared }), ...exportTransitMaps(row), ports: toSortedRecord(ports) });
}

function exportTransitMaps({ other_config, external_ids }: TransitMaps) {
  return {
    other_config: exportMap(other_config, listRecordedKeys(external_ids, "other_config")),
    external_ids: exportMap(external_ids, listRecordedKeys(external_ids, "external_ids")),
  };
}

/** Selects the columns that a manifest has cleared. `apply` would restore them if they were not listed. */
function listClearedColumns(records: ReadonlyMap<string, string>, columns: Readonly<Record<string, string>>) {
  return Object.fromEntries(
    Object.entries(columns).filter(
      ([column, value]) => value === "" && records.has(OWNERSHIP_RECORD_PREFIX + column),
    ),
  );
}

const IC_OPTION_PATTERN = /^ic-/;

/** Returns null if no row of the zone is selected. */
function exportZone({ view }: LoadedZone, isSelected: RowFilter): ZoneManifest | null {
  const groups = new Map<string, ChassisPriorities>();
  const routers = [...view.nb.Logical_Router].filter(isSelected).flatMap((router) => {
    const { name } = router;
    const attachments = new Map<string, AttachmentManifest[]>();
    for (const { transitSwitch, routerPort: port, switchPort } of listLivePorts(view, router)) {
      const group = view.nb.HA_Chassis_Group.follow(port.ha_chassis_group);
      const gateways = view.nb.Gateway_Chassis.follow(port.gateway_chassis);
      if (group !== undefined && isSelected(group)) groups.set(group.name, listGroupPriorities(view, group));
      const attachment = {
        ...omitEmpty({
          router_port: port.name,
          switch_port: switchPort.name,
          networks: port.networks,
          mac: port.mac,
          gateway_chassis: listPriorities(gateways),
          ha_chassis_group: group?.name ?? "",
          options: exportOptions(port),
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
      options: exportOptions(router, IC_OPTION_PATTERN),
      transit_switches: toSortedRecord(joined),
    });
    return Object.keys(exported).length === 0 ? [] : [[name, exported] as const];
  });
  const zone = { ha_chassis_groups: toSortedRecord([...groups]), routers: toSortedRecord(routers) };
  const [global] = [...view.nb.NB_Global].filter(isSelected);
  if (global === undefined) return routers.length === 0 ? null : omitEmpty(zone);
  const undrained = { ...global, options: getUndrainedOptions(global.options) };
  return omitEmpty({ options: exportOptions(undrained, IC_OPTION_PATTERN), ...zone });
}

/** Checks whether a key stores a tool's internal state, or a setting that has its own key in a manifest. */
function isBookkeepingKey(key: string): boolean {
  return (
    isOwnershipKey(key) ||
    isTransitSettingKey(key) ||
    isReservationKey(key) ||
    key.startsWith(INCUS_ALLOCATION_KEY_PREFIX)
  );
}

/** Returns the owner of each key of a map column that a manifest has changed or adopted. */
export function listRecordedKeys(records: ReadonlyMap<string, string>, column: string): Map<string, string> {
  return new Map(
    [...records].flatMap(([recordKey, record]) => {
      const subject = parseRecordKey(recordKey);
      return subject?.column === column && subject.key !== undefined
        ? [[subject.key, parseOwnershipRecord(record).owner] as const]
        : [];
    }),
  );
}

function exportOptions(
  { options, external_ids }: Readonly<Record<"options" | "external_ids", ReadonlyMap<string, string>>>,
  keys?: RegExp,
): KeyValues {
  return exportMap(options, listRecordedKeys(external_ids, "options"), keys);
}

/**
 * Exports the entries that match `keys`, except for bookkeeping keys. A recorded key is always listed, as null if it is
 * not set, because `apply` would otherwise restore its earlier value.
 */
function exportMap(
  map: ReadonlyMap<string, string>,
  recorded: ReadonlyMap<string, string>,
  keys = /^/,
): KeyValues {
  const listed = [...new Set([...[...map.keys()].filter((key) => keys.test(key)), ...recorded.keys()])];
  const entries = listed
    .filter((key) => !isBookkeepingKey(key))
    .map((key) => [key, omitEmptyEntries(key, map.get(key))] as const);
  return toSortedRecord(entries.filter(([key, value]) => value !== null || recorded.has(key)));
}

/** Omits the empty entries of an `ic-` option, which have no effect in NB but are invalid in a manifest. */
function omitEmptyEntries(key: string, value: string | undefined): string | null {
  if (!key.startsWith("ic-")) return value ?? null;
  return (
    value
      ?.split(",")
      .filter((entry) => entry !== "")
      .join() || null
  );
}

/** Lists the zones that are missing from an export because they could not be read. Peers do not count. */
export function listUnreadZones(deployment: DeploymentState): string[] {
  const peers = listPeerZones(deployment);
  return [...deployment.zones.values()]
    .filter((zone) => (zone.kind === "unread" || zone.kind === "peer") && !peers.includes(zone.name))
    .map(({ name }) => name);
}

/** Sorts by name. Router names need not be unique, so the content decides between equal names. */
function toSortedRecord<T>(entries: readonly (readonly [string, T])[]): Record<string, T> {
  return Object.fromEntries(
    [...entries].sort(
      ([a, x], [b, y]) => compareNatural(a, b) || compareNatural(JSON.stringify(x), JSON.stringify(y)),
    ),
  );
}

/** Omits undefined values and empty strings, arrays and objects. */
function omitEmpty<T extends object>(columns: T): Partial<T> {
  const isNonEmpty = (value: unknown) =>
    value !== "" &&
    value !== undefined &&
    !(typeof value === "object" && value !== null && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(columns).filter(([, value]) => isNonEmpty(value))) as Partial<T>;
}
