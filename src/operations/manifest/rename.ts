/**
 * Moves the records of the name in `renamed_from` to the manifest's own name.
 *
 * These edits come first in a change, and all others are planned on their result, so no other module has to handle two
 * names. A database that already has the new name needs no edit, so a second run completes an interrupted rename.
 */
import type { Uuid } from "ovsdb-client-ts";
import { getStoredAssertionKey } from "#analysis/doctor/index";
import { listAssertedZones } from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { getMap } from "#core/model/tables/map-column";
import { isOwnershipKey, parseOwnershipRecord } from "#core/model/tables/ownership-keys";
import { ASSERTIONS_KEY_PREFIX, listStoredAssertions, parseAssertions } from "#core/model/transit/assertions";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Problem } from "#core/util/problem";
import { formatNameList } from "#core/util/summarize-names";
import { findTransitTenants } from "#deployment/domains/tenants";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import { getZoneWaiver } from "../pipeline/index.ts";
import { ManifestError } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, listAttachedSwitches } from "./manifest.ts";
import { listOwnedObjects } from "./owned-objects.ts";
import type { AnyTransaction } from "./ownership.ts";
import {
  formatAssertionOwner,
  formatRecord,
  getRecordColumn,
  listOwners,
  parseAssertionOwner,
  toAnyTransaction,
} from "./ownership.ts";
import { listOwnedTables } from "./tenant-rows.ts";
import type { ZoneSelection } from "./zone-part.ts";
import { selectZones } from "./zone-part.ts";

/** A row that has a record of the old name. */
interface RecordedRow {
  /** null for IC-NB. */
  readonly zone: string | null;
  readonly table: string;
  readonly uuid: Uuid;
}

/** A manifest whose old name still owns something in a readable database. */
export interface Rename {
  readonly manifest: Manifest;
  readonly from: string;
  readonly to: string;
  readonly rows: readonly RecordedRow[];
}

/** The first part of a change. */
export interface RenamePlan {
  readonly renames: readonly Rename[];
  /** One edit for each database. IC-NB comes first, so that nothing is written if RBAC denies that edit. */
  readonly edits: readonly DatabaseEdit[];
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** @throws ManifestError if `renamed_from` names a manifest of the command, or if two manifests have the same value */
export function requireDistinctOldNames(manifests: readonly Manifest[]): void {
  const names = new Set(manifests.map(getManifestName));
  for (const [old, group] of groupByKeys(manifests, ({ renamed_from }) => [renamed_from])) {
    const [name, other] = group.map(getManifestName);
    if (old === undefined || name === undefined) continue;
    const reject = (reason: string, hint: string) =>
      new ManifestError([name, "renamed_from"], `cannot rename manifest "${old}" to "${name}": ${reason}`, {
        code: "invalid-argument",
        hints: [hint],
      });
    if (old === name)
      throw reject("the names are equal", "set renamed_from to the previous name, or remove it");
    if (names.has(old))
      throw reject(
        `"${old}" is also a manifest of this command`,
        `keep only the file with the new name; if "${old}" now names another manifest, remove renamed_from`,
      );
    if (other !== undefined)
      throw reject(`manifest "${other}" has the same renamed_from`, "remove renamed_from from one of them");
  }
}

/** Lists the manifests whose `renamed_from` still has an effect. */
export function listRenames(deployment: DeploymentState, manifests: readonly Manifest[]): Rename[] {
  const names = new Set(manifests.flatMap(({ renamed_from }) => renamed_from ?? []));
  if (names.size === 0) return [];
  const recorded = listOwnedTables(deployment).flatMap(([table, rows, zone]) =>
    [...rows].flatMap((row) => {
      const owners = new Set(listOwners(table, row).filter((owner) => names.has(owner)));
      return Array.from(owners, (owner) => ({ owner, zone, table, uuid: row._uuid }));
    }),
  );
  const byOwner = groupByKeys(recorded, ({ owner }) => [owner]);
  return manifests.flatMap((manifest) => {
    const { renamed_from: from = "" } = manifest;
    const rows = byOwner.get(from);
    return rows === undefined ? [] : { manifest, from, to: getManifestName(manifest), rows };
  });
}

/**
 * Plans the renames in IC-NB and in the selected zones, and reports each zone that may keep an old name.
 *
 * @param zones default: the readable zones
 * @throws ManifestError unless a manifest lists all objects of both of its names
 */
export function planRenames(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
  zones: readonly string[] | undefined,
): RenamePlan {
  const renames = listRenames(deployment, manifests);
  for (const rename of renames) requireListedObjects(deployment, rename);
  const selection = selectZones(deployment, zones);
  const rows = renames.flatMap((rename) => rename.rows.map((row) => ({ rename, row })));
  const byZone = groupByKeys(rows, ({ row }) => [row.zone]);
  const edits = [null, ...deployment.loadedZones.keys()].flatMap((zone): DatabaseEdit[] => {
    const own = byZone.get(zone);
    if (own === undefined || (zone !== null && zones?.includes(zone) === false)) return [];
    const fill: DatabaseEdit["fill"] = (txn) => {
      for (const { rename, row } of own) renameRow(toAnyTransaction(txn), row, rename, selection);
    };
    return [{ database: zone === null ? "icNb" : "nb", zone, fill }];
  });
  const omitted = renames.flatMap((rename) =>
    [...deployment.zones.values()].flatMap((zone) => findOmittedZone(deployment, rename, zone, zones) ?? []),
  );
  return {
    renames,
    edits,
    errors: omitted.filter(({ waiver }) => waiver !== undefined),
    warnings: omitted.filter(({ waiver }) => waiver === undefined),
  };
}

/** Both names count, because a prune would delete an unlisted object of either, which is probably another tenant's. */
function requireListedObjects(deployment: DeploymentState, { manifest, from, to }: Rename): void {
  const hints = new Map([
    [from, "check renamed_from; to remove objects, list them until the rename is applied"],
    [to, `if "${to}" is the name of another manifest, choose an unused name`],
  ]);
  for (const [owner, hint] of hints) {
    const unlisted = listOwnedObjects(deployment, owner).filter((object) => !object.isListedIn(manifest));
    if (unlisted.length === 0) continue;
    const labels = unlisted.map(({ label }) => label).sort(compareNatural);
    throw new ManifestError(
      [to, "renamed_from"],
      `cannot rename manifest "${from}" to "${to}": "${owner}" owns objects that the manifest does not list: ${labels.join(", ")}`,
      { code: "failed-precondition", hints: [hint] },
    );
  }
}

function renameRow(
  txn: AnyTransaction,
  { table, uuid }: RecordedRow,
  { from, to }: Rename,
  selection: ZoneSelection,
): void {
  const column = getRecordColumn(table);
  const read = () => getMap(txn.get(table, uuid), column);
  const write = (key: string, value: string | undefined): void => {
    txn.verify(table, uuid, [column]);
    if (value === undefined) txn.removeKey(table, uuid, column, key);
    else txn.setKey(table, uuid, column, key, value);
  };
  const records = new Map(read());
  for (const [key, record] of records) {
    const { owner, earlierValue } = parseOwnershipRecord(record);
    if (isOwnershipKey(key) && owner === from) write(key, formatRecord(to, earlierValue));
  }
  const lists = listStoredAssertions(records).toSorted((a, b) => compareNatural(a.manifest, b.manifest));
  for (const { manifest: owner, assertions } of lists) {
    const { name, zone } = parseAssertionOwner(owner);
    // Each zone can have its own manifest without a name, so only that zone can rename its assertions.
    if (name !== from || (zone !== undefined && !selection.includesAny([zone]))) continue;
    write(ASSERTIONS_KEY_PREFIX + owner, undefined);
    const byOwner = groupByKeys(assertions, (assertion) => {
      const end = listAssertedZones(assertion).find((other) => selection.zones.includes(other));
      return [formatAssertionOwner(to, end ?? selection.zones[0])];
    });
    for (const [target, moved] of byOwner) {
      const key = ASSERTIONS_KEY_PREFIX + target;
      const all = [...parseAssertions(read().get(key) ?? "[]").assertions, ...moved];
      const value = JSON.stringify([
        ...new Map(all.map((entry) => [JSON.stringify(getStoredAssertionKey("", entry)), entry])).values(),
      ]);
      const { error } = parseAssertions(value);
      if (error !== null)
        throw new ManifestError(
          [to, "renamed_from"],
          `cannot merge the assertions of "${from}" and "${to}": ${error}`,
          {
            code: "failed-precondition",
          },
        );
      write(key, value);
    }
  }
}

/**
 * Reports a zone that the change leaves out, and in which the old name may remain. The problem has a waiver if the
 * zone was left out only because it cannot be read.
 */
function findOmittedZone(
  deployment: DeploymentState,
  rename: Rename,
  zone: ZoneState,
  selected: readonly string[] | undefined,
): Problem | undefined {
  const { name } = zone;
  const { from, to } = rename;
  const isSelected = !isPeer(zone) && selected?.includes(name) !== false;
  if (isSelected && (isLoaded(zone) || (zone.kind === "ignored" && zone.reason === "decommissioned")))
    return undefined;
  const hints = [`keep renamed_from in manifest "${to}" until it has been applied to zone ${name}`];
  if (isSelected) {
    const text = `cannot read the zone, so manifest "${from}" may keep objects or settings there`;
    return { zone: name, text, errorCode: "unreachable", waiver: getZoneWaiver(name), hints };
  }
  if (!mayHaveRecords(deployment, rename, zone)) return undefined;
  const text = `the rename omits this zone, so manifest "${from}" ${isLoaded(zone) ? "keeps" : "may keep"} objects or settings there`;
  return { zone: name, text, hints };
}

function mayHaveRecords({ ic }: DeploymentState, { manifest, from, rows }: Rename, zone: ZoneState): boolean {
  const switches = rows.flatMap(({ uuid }) => ic.icNb.Transit_Switch.get(uuid) ?? []);
  const zoneOwner = formatAssertionOwner(from, zone.name);
  if (
    zoneOwner !== from &&
    switches.some(({ external_ids }) => external_ids.has(ASSERTIONS_KEY_PREFIX + zoneOwner))
  )
    return true;
  if (isLoaded(zone)) return rows.some((row) => row.zone === zone.name);
  return (
    Object.hasOwn(manifest.zones ?? {}, zone.name) ||
    switches
      .flatMap(({ name }) => ic.icSbIndexes.portBySwitch.find(name))
      .some((port) => port.availability_zone === zone.row?._uuid)
  );
}

/** Announces each rename, and the references to the old name that are outside the databases. */
export function describeRenames(
  before: DeploymentState,
  after: DeploymentState,
  renames: readonly Rename[],
): Problem[] {
  return renames.map(({ manifest, from, to }) => {
    const transits = [
      ...Object.keys({ ...manifest.transit_switches, ...manifest.transit_routers }),
      ...listAttachedSwitches(manifest),
    ];
    const tenants = [...new Set(transits)].flatMap((transit) =>
      [...(findTransitTenants(before, transit)?.ports ?? [])].flatMap(
        ([port, { tenantName: old, owner }]) => {
          const name = owner === from ? findTransitTenants(after, transit)?.ports.get(port)?.tenantName : old;
          return name === undefined || name === old ? [] : `${old} becomes ${name}`;
        },
      ),
    );
    const changes = formatNameList([...new Set(tenants)].sort(compareNatural));
    return {
      zone: null,
      text: `manifest "${from}" is renamed to "${to}", but only in the databases`,
      hints: [
        `update ignore_owners in other repositories, and the waivers and scripts that name "${from}"`,
        ...(tenants.length === 0 ? [] : [`tenant ${changes}; update its mutes, alert routes and dashboards`]),
      ],
    };
  });
}

/** @throws ManifestError if the old name of a manifest still owns something, which a deletion would leave behind */
export function requireCompletedRenames(deployment: DeploymentState, manifests: readonly Manifest[]): void {
  const [rename] = listRenames(deployment, manifests);
  if (rename === undefined) return;
  const { from, to } = rename;
  throw new ManifestError(
    [to, "renamed_from"],
    `cannot delete manifest "${to}": its previous name "${from}" still owns objects or settings`,
    {
      code: "failed-precondition",
      hints: [
        `apply the manifest first, to complete the rename; if "${from}" now names another manifest, remove renamed_from`,
      ],
    },
  );
}
