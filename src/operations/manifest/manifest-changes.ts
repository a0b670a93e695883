/** Attributes the changed rows of a plan to the manifests that change them. */

import type { Change } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { joinKey } from "#core/model/index";
import { getMap } from "#core/model/tables/map-column";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { RoutingDomainMember } from "#deployment/domains/routing-domains";
import { listRowMembers } from "#deployment/domains/row-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PlanStep } from "../pipeline/index.ts";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import { listDesiredAttachments } from "./apply-zone.ts";
import { findExistingPort, findRouter } from "./existing-ports.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { formatRecordKey, getCreator, getRecordColumn, listOwners } from "./ownership.ts";

/** The options of `applyManifest` that select the part of the manifests that is applied. */
export interface AppliedPart {
  readonly zones?: readonly string[];
  readonly delete?: boolean;
}

/** The part of a plan that one manifest causes. */
export interface ManifestChange {
  /** The routers and transits that contain its updated and deleted rows. */
  readonly members: RoutingDomainMember[];
  /** Whether it changes a row that all tenants can depend on, such as the options of a zone. */
  isShared: boolean;
}

const GLOBAL_TABLES = ["NB_Global", "IC_NB_Global"];
const GROUP_TABLES = ["HA_Chassis_Group", "HA_Chassis"];

/** Returns the change of each manifest whose objects, keys or assertions the steps change, by name. */
export function listManifestChanges(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
  part: AppliedPart,
  steps: readonly PlanStep[],
): Map<string, ManifestChange> {
  const changes = new Map<string, ManifestChange>();
  const names = new Set(manifests.map(getManifestName));
  const getChange = (name: string) => getOrCreate(changes, name, () => ({ members: [], isShared: false }));
  const { listed, attaching } = indexListedRows(deployment, part.delete ? [] : manifests, part.zones);
  if (steps.length > 0) for (const name of attaching) getChange(name);
  for (const { edit, simulated } of steps)
    for (const change of simulated.changes) {
      const { database, zone } = edit;
      const { table, uuid, old } = change;
      const view = deployment.loadedZones.get(zone)?.view;
      const owners = listChangedObjects(view, change).flatMap((object) => [
        ...(listed.get(joinKey(zone ?? "", object.table, object.name)) ?? []).map(({ owner }) => owner),
        ...(object.creator === undefined ? [] : [object.creator]),
      ]);
      for (const owner of new Set([...owners, ...listKeyOwners(change)])) {
        if (!names.has(owner)) continue;
        const own = getChange(owner);
        if (old === null) continue;
        own.isShared ||= GLOBAL_TABLES.includes(table) || GROUP_TABLES.includes(table);
        const row = { database, table, uuid, name: String(old["name"]) };
        for (const member of listRowMembers(deployment, row)) own.members.push(member);
      }
    }
  return changes;
}

/**
 * Indexes the ports and HA chassis groups that the manifests list, because a manifest also changes objects that it does
 * not own. `attaching` has the manifests that list a port which does not exist yet.
 */
function indexListedRows(
  { loadedZones }: DeploymentState,
  manifests: readonly Manifest[],
  selected: readonly string[] | undefined,
) {
  const entries: { owner: string; key: string }[] = [];
  const attaching = new Set<string>();
  for (const manifest of manifests) {
    const owner = getManifestName(manifest);
    const add = (zone: string, table: string, name: string) =>
      entries.push({ owner, key: joinKey(zone, table, name) });
    for (const { section, portTable } of TRANSIT_KINDS)
      for (const spec of Object.values(manifest[section] ?? {}))
        for (const name of Object.keys(spec?.ports ?? {})) add("", portTable, name);
    for (const [zone, spec] of Object.entries(manifest.zones ?? {})) {
      const view = loadedZones.get(zone)?.view;
      if (view === undefined || selected?.includes(zone) === false) continue;
      for (const name of Object.keys(spec?.ha_chassis_groups ?? {})) add(zone, "HA_Chassis_Group", name);
      for (const attachment of listDesiredAttachments(new Map([[owner, spec ?? {}]]))) {
        const port = findExistingPort(view, attachment);
        if (port !== undefined) {
          add(zone, "Logical_Router_Port", port.routerPort.name);
          add(zone, "Logical_Switch_Port", port.switchPort.name);
        } else if (findRouter(view, attachment.router) !== undefined) attaching.add(owner);
      }
    }
  }
  return { listed: groupByKeys(entries, ({ key }) => [key]), attaching };
}

/** Lists the ports and groups that a changed row is part of. Other rows have an owner for each key instead. */
function listChangedObjects(
  view: ZoneView | undefined,
  { table, uuid, old, new: now }: Change,
): { table: string; name: string; creator: string | undefined }[] {
  const describePort = (name: string) => {
    const switchPort = view?.nbIndexes.switchPortByRouterPort.get(name);
    const creator = switchPort && getCreator("Logical_Switch_Port", switchPort);
    return { table: "Logical_Router_Port", name, creator };
  };
  const describe = (own: string, row: Readonly<Record<string, unknown>>) => ({
    table: own,
    name: String(row["name"]),
    creator: getCreator(own, row),
  });
  const row = old ?? now ?? {};
  switch (table) {
    case "Gateway_Chassis":
      return (view?.nb.Logical_Router_Port.index("gateway_chassis").find(uuid) ?? []).map(({ name }) =>
        describePort(name),
      );
    case "HA_Chassis":
      return (view?.nb.HA_Chassis_Group.index("ha_chassis").find(uuid) ?? []).map((group) =>
        describe("HA_Chassis_Group", group),
      );
    case "Logical_Router_Port":
      return [describePort(describe(table, row).name)];
    case "Logical_Switch_Port":
    case "HA_Chassis_Group":
    case "Transit_Switch_Port":
    case "Transit_Router_Port":
      return [describe(table, row)];
    default:
      return [];
  }
}

/** Lists the owners of the changed keys and assertions of a row, and the creator of an inserted or deleted row. */
function listKeyOwners({ table, old, new: now }: Change): string[] {
  const changed = new Set(
    Object.keys({ ...old, ...now }).flatMap((column) => {
      const [before, after] = [getMap(old, column), getMap(now, column)];
      return [...before.keys(), ...after.keys()]
        .filter((key) => before.get(key) !== after.get(key))
        .flatMap((key) => [String(key), formatRecordKey(column, String(key))]);
    }),
  );
  const recordColumn = getRecordColumn(table);
  const list = (isSelected: (key: string) => boolean) =>
    [old, now].flatMap((row) => {
      const records = [...getMap(row, recordColumn)].filter(([key]) => isSelected(key));
      return listOwners(table, { [recordColumn]: new Map(records) });
    });
  const owners = list((key) => changed.has(key));
  // While a zone is drained, a manifest writes one of its options under another key, which has no record.
  return owners.length === 0 && GLOBAL_TABLES.includes(table) ? list(() => true) : owners;
}
