/** Selects the rows that the manifest of some tenants describes, and names that manifest. */

import { createHash } from "node:crypto";
import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { DEFAULT_MANIFEST_NAME } from "#core/schema/keys/index";
import { compareNatural } from "#core/util/natural-order";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import { listLivePorts } from "./existing-ports.ts";
import type { ExportedObjects } from "./exported-tenants.ts";
import { getCreator, listOwners } from "./ownership.ts";

/** The NB tables in which manifests record ownership. */
const ZONE_TABLES = [
  "NB_Global",
  "Logical_Router",
  "Logical_Router_Port",
  "Logical_Switch_Port",
  "HA_Chassis_Group",
] as const;

/** Lists the readable tables that can have ownership records, each with its name and its zone. */
export function listOwnedTables(deployment: DeploymentState) {
  const icTables = [
    "IC_NB_Global",
    ...TRANSIT_KINDS.flatMap(({ table, portTable }) => [table, portTable]),
  ] as const;
  return [
    ...icTables.map((table) => [table, deployment.ic.icNb[table], null] as const),
    ...[...deployment.loadedZones.values()].flatMap(({ name, view }) =>
      ZONE_TABLES.map((table) => [table, view.nb[table], name] as const),
    ),
  ];
}

/** Returns the names of all manifests that own a row or a key in the readable databases. */
export function listAllOwners(deployment: DeploymentState): Set<string> {
  return new Set(
    listOwnedTables(deployment).flatMap(([table, rows]) =>
      [...rows].flatMap((row) => listOwners(table, row)),
    ),
  );
}

/** Returns the UUIDs of the rows that concern only the given objects. */
export function selectTenantRows(
  { ic, loadedZones }: DeploymentState,
  { routers, transitSwitches, transitRouters }: ExportedObjects,
): Set<Uuid> {
  const transits = [
    ...transitSwitches.flatMap((name) => ic.icNbIndexes.transitSwitchByName.get(name) ?? []),
    ...transitRouters.flatMap((name) => ic.icNbIndexes.transitRouterByName.get(name) ?? []),
  ];
  return new Set([
    ...transits.flatMap(({ _uuid, ports }) => [_uuid, ...ports]),
    ...[...loadedZones.values()].flatMap(({ name, view }) =>
      listZoneRows(
        view,
        routers.flatMap(({ zone, uuid }) => (zone === name ? uuid : [])),
      ),
    ),
  ]);
}

/** Lists the transit switches that the exported tenants share with others. */
export function listSharedSwitches(ic: ZoneView, { sharedTransits }: ExportedObjects): TransitSwitch[] {
  return sharedTransits.flatMap((name) => ic.icNbIndexes.transitSwitchByName.get(name) ?? []);
}

function listZoneRows(view: ZoneView, routerUuids: readonly string[]): Uuid[] {
  const routers = view.nb.Logical_Router.follow(routerUuids);
  const ports = routers.flatMap((router) => listLivePorts(view, router));
  const routerPorts = new Set<Uuid>(ports.map(({ routerPort }) => routerPort._uuid));
  const sharedGroups = new Set(
    [...view.nb.Logical_Router_Port].flatMap((port) =>
      routerPorts.has(port._uuid) ? [] : port.ha_chassis_group,
    ),
  );
  const groups = ports.flatMap(({ routerPort, switchPort }) => {
    const group = view.nb.HA_Chassis_Group.follow(routerPort.ha_chassis_group);
    if (group === undefined) return [];
    const owner = getCreator("HA_Chassis_Group", group);
    const isOwn =
      owner === undefined
        ? !sharedGroups.has(group._uuid)
        : owner === getCreator("Logical_Switch_Port", switchPort);
    return isOwn ? group : [];
  });
  return [
    ...routerPorts,
    ...[...routers, ...groups, ...ports.map(({ switchPort }) => switchPort)].map(({ _uuid }) => _uuid),
  ];
}

/**
 * Chooses the name of a manifest that exports `rows`.
 *
 * If one manifest already owns the rows, its name is reused. Otherwise, the result is an unused name that is
 * derived from the first transit switch, route tag or router. An unused name is also chosen in these cases:
 * - The owner also has rows or keys outside `rows`. Applying the export under its name would remove them.
 * - The rows are divided among several manifests, so the export cannot replace any of them.
 */
export function chooseManifestName(
  deployment: DeploymentState,
  objects: ExportedObjects,
  rows: ReadonlySet<Uuid>,
): string {
  const [inside, outside] = [new Set<string>(), new Set([DEFAULT_MANIFEST_NAME])];
  const portOwners = new Set<string>();
  const shared = new Map<Uuid, TransitSwitch>(
    listSharedSwitches(deployment.ic, objects).map((row) => [row._uuid, omitAssertions(row)]),
  );
  for (const [table, all] of listOwnedTables(deployment))
    for (const row of all) {
      const isInside = rows.has(row._uuid);
      // The export keeps its owner's assertions on a shared switch, so they do not count as outside.
      const counted = isInside ? row : (shared.get(row._uuid) ?? row);
      for (const owner of listOwners(table, counted)) (isInside ? inside : outside).add(owner);
      const creator = isInside && table.endsWith("_Port") ? getCreator(table, row) : undefined;
      if (creator !== undefined) portOwners.add(creator);
    }
  // Ignore a manifest that also owns other rows, such as one that creates the transit switches of all
  // tenants. It still counts if it owns one of this tenant's ports, because two manifests cannot list the
  // same port.
  const [owner, ...others] = [...inside].filter((name) => !outside.has(name) || portOwners.has(name));
  if (owner !== undefined && others.length === 0 && !outside.has(owner)) return owner;
  return deriveManifestName(objects, listAllOwners(deployment).add(DEFAULT_MANIFEST_NAME));
}

/** Derives a valid name that is not in `used` from the first transit switch, route tag, transit router or router. */
export function deriveManifestName(
  objects: Pick<ExportedObjects, "transitSwitches" | "tags" | "transitRouters" | "routers">,
  used: ReadonlySet<string>,
): string {
  const { transitSwitches, tags, transitRouters, routers } = objects;
  const [first = ""] = [
    transitSwitches,
    tags,
    transitRouters,
    routers.flatMap(({ name }) => name ?? []),
  ].flatMap((names) => names.toSorted(compareNatural));
  let name = first.replace(/[^\w.-]/g, "_");
  if (name === first && name !== "" && !used.has(name)) return name;
  // The suffix keeps names apart that differ only in the replaced characters.
  const suffix = `-${createHash("sha256").update(first).digest("hex").slice(0, 8)}`;
  do name += suffix;
  while (used.has(name));
  return name;
}

function omitAssertions(row: TransitSwitch): TransitSwitch {
  const kept = [...row.external_ids].filter(([key]) => !key.startsWith(ASSERTIONS_KEY_PREFIX));
  return { ...row, external_ids: new Map(kept) };
}
