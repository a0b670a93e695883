/** Checks the removal of everything that a name owns, by a deletion or by the prune of an emptied manifest. */

import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { CREATOR_KEY, ROUTER_PORT_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments } from "./apply-zone.ts";
import { findExistingPort, findWithdrawnPort } from "./existing-ports.ts";
import { ManifestError } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, listsObjects } from "./manifest.ts";
import { summarizeObjects } from "./obsolete-objects.ts";
import { selectLiveTransits } from "./owned-objects.ts";
import type { ManifestObject } from "./ownership.ts";
import { getCreator } from "./ownership.ts";
import { listAllOwners } from "./tenant-rows.ts";

/** Returns the manifest that, with a prune, removes everything that the name of `manifest` owns. */
export function toEmptyManifest(manifest: Manifest): Manifest {
  return { version: 1, name: getManifestName(manifest) };
}

/**
 * Compares the manifests to delete with the objects that their names own. Only the name decides what is deleted, so
 * a copied file that has kept the name of its original would remove the wrong tenant.
 *
 * @returns warnings about the listed ports that remain, because the name does not own them
 * @throws ManifestError if a manifest lists objects, but none of the ports of its name. If no port is involved, the
 * transit switches and transit routers count instead. A name that owns nothing is accepted once the ports are gone.
 */
export function checkDeletedManifests(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
): Problem[] {
  const byOwner = groupByKeys(listExistingObjects(deployment), ({ owner }) => [owner]);
  return manifests.filter(listsObjects).flatMap((manifest) => {
    const name = getManifestName(manifest);
    const owned = byOwner.get(name) ?? [];
    const listed = listListedObjects(deployment, manifest);
    const hasPorts = [...owned, ...listed].some(isPort);
    const remaining = listed.filter((object) => isPort(object) && object.owner !== name);
    const names = summarizeNames("port", remaining.map((port) => port.name).sort());
    const isMatch = listed.some((object) => object.owner === name && (isPort(object) || !hasPorts));
    if (isMatch || (!hasPorts && owned.length === 0))
      return names.map((ports) => ({
        zone: null,
        text: `manifest "${name}" does not own ${ports}, which the deletion leaves attached`,
      }));
    const isForeign = remaining.some(({ owner }) => owner !== undefined);
    const reason =
      owned.some(isPort) || !hasPorts
        ? `it lists none of the ${hasPorts ? "ports" : "objects"} that its name owns, so the deletion would remove ${summarizeObjects(owned).subject} of another file`
        : `its name does not own ${names.join()}`;
    throw new ManifestError([name, "name"], `cannot delete manifest "${name}": ${reason}`, {
      code: "failed-precondition",
      hints: [
        remaining.length === 0 || isForeign || owned.some(isPort)
          ? "check the name; the owner of an object is in external_ids:ovn-ic-apply"
          : {
              parts: ["to take ownership of the ports, first apply the manifest with ", { option: "adopt" }],
            },
        ...(owned.length === 0 || selectLiveTransits(deployment, owned).length > 0
          ? []
          : [`to delete everything that "${name}" owns, pass a manifest with only version and name`]),
      ],
    });
  });
}

/** Lists the names of the manifests that have nothing but a name. Their prune must leave that name without objects. */
function listEmptiedNames(manifests: readonly Manifest[]): string[] {
  return manifests.flatMap(({ version: _version, name, ...sections }) =>
    name === undefined || Object.values(sections).some((section) => section !== undefined) ? [] : name,
  );
}

/**
 * Warns about the emptied manifests whose prune does not have the expected result. A wrong name would silently prune
 * nothing, and the file of a name that keeps a transit cannot be deleted yet.
 */
export function checkEmptiedManifests(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
): Problem[] {
  const emptied = listEmptiedNames(manifests);
  if (emptied.length === 0) return [];
  const owners = listAllOwners(deployment);
  const unused = emptied
    .filter((name) => !owners.has(name))
    .map((name) => ({
      zone: null,
      text: `manifest "${name}" owns no transit switches or ports to prune`,
      hints: [
        "if it was offboarded, delete its file; otherwise, check its name: the owner of an object is in external_ids:ovn-ic-apply",
      ],
    }));
  const kept = TRANSIT_KINDS.flatMap(({ table, section }) => {
    const listing = groupByKeys(manifests, (manifest) => Object.keys(manifest[section] ?? {}));
    return [...deployment.ic.icNb[table]].flatMap((row) => {
      const [owner, [other] = []] = [getCreator(table, row), listing.get(row.name)];
      if (owner === undefined || other === undefined || !emptied.includes(owner)) return [];
      return {
        zone: null,
        text: `manifest "${owner}" still owns ${row.name}, because manifest "${getManifestName(other)}" lists it`,
        hints: [`remove ${row.name} from the other manifests before you delete the file of "${owner}"`],
      };
    });
  });
  return [...unused, ...kept];
}

/**
 * Plans the release of the HA chassis groups of emptied manifests that others still use. A group passes to a manifest
 * that lists it, or else to the owner of a port that uses it, so that it is still pruned with its last port. Apply
 * this edit after `planChassisGroupPrune`.
 */
export function planChassisGroupRelease(
  { zone, specs }: ZoneRequest,
  manifests: readonly Manifest[],
): DatabaseEdit<"nb">[] {
  const emptied = new Set<string | undefined>(listEmptiedNames(manifests));
  const fill: DatabaseEdit<"nb">["fill"] = (txn) => {
    const groups = [...txn.rows("HA_Chassis_Group")].filter((group) => emptied.has(CREATOR_KEY.get(group)));
    if (groups.length === 0) return;
    const listing = groupByKeys(specs, ([, spec]) => Object.keys(spec.ha_chassis_groups ?? {}));
    const users = groupByKeys(txn.rows("Logical_Switch_Port"), (port) =>
      Array.from(
        txn.find("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? ""),
        (row) => row.ha_chassis_group,
      ),
    );
    for (const { _uuid, name } of groups) {
      const owners = (users.get(_uuid) ?? []).flatMap((port) => CREATOR_KEY.get(port) ?? []);
      const heir = listing.get(name)?.[0]?.[0] ?? owners.sort()[0];
      txn.verify("HA_Chassis_Group", _uuid, ["external_ids"]);
      if (heir === undefined) txn.removeKey("HA_Chassis_Group", _uuid, "external_ids", CREATOR_KEY.name);
      else txn.setKey("HA_Chassis_Group", _uuid, "external_ids", CREATOR_KEY.name, heir);
    }
  };
  return emptied.size === 0 ? [] : [{ database: "nb", zone, fill }];
}

function isPort({ kind }: ManifestObject): boolean {
  return kind === "ports";
}

function describeRow(
  kind: ManifestObject["kind"],
  table: string,
  row: Readonly<Record<string, unknown>> & { readonly name: string },
): ManifestObject {
  return { kind, name: row.name, owner: getCreator(table, row) };
}

function getTransitKind(table: string): ManifestObject["kind"] {
  return table === "Transit_Switch" ? "switches" : "routers";
}

/** Lists all transit switches and transit routers, and their ports in IC-NB and in the readable zones. */
function listExistingObjects({ ic, loadedZones }: DeploymentState): ManifestObject[] {
  return [
    ...TRANSIT_KINDS.flatMap(({ table, portTable }) => [
      ...[...ic.icNb[table]].map((row) => describeRow(getTransitKind(table), table, row)),
      ...[...ic.icNb[portTable]].map((row) => describeRow("ports", portTable, row)),
    ]),
    ...[...loadedZones.values()].flatMap(({ view: { nb } }) =>
      [...nb.Logical_Switch]
        .flatMap((ls) => (TRANSIT_SWITCH_KEY.has(ls) ? nb.Logical_Switch_Port.follow(ls.ports) : []))
        .map((row) => describeRow("ports", "Logical_Switch_Port", row)),
    ),
  ];
}

/** Lists the existing objects that a manifest lists. */
function listListedObjects({ ic, loadedZones }: DeploymentState, manifest: Manifest): ManifestObject[] {
  const { icNbIndexes: indexes } = ic;
  const inIcNb = TRANSIT_KINDS.flatMap(({ table, section, portTable }) => {
    const [transits, ports] =
      table === "Transit_Switch"
        ? [indexes.transitSwitchByName, indexes.transitSwitchPortByName]
        : [indexes.transitRouterByName, indexes.transitRouterPortByName];
    return Object.entries(manifest[section] ?? {}).flatMap(([name, spec]) => [
      ...transits.find(name).map((row) => describeRow(getTransitKind(table), table, row)),
      ...Object.keys(spec?.ports ?? {}).flatMap((port) =>
        ports.find(port).map((row) => describeRow("ports", portTable, row)),
      ),
    ]);
  });
  const inZones = Object.entries(manifest.zones ?? {}).flatMap(([zone, spec]) =>
    listDesiredAttachments(new Map([[getManifestName(manifest), spec ?? {}]])).flatMap((attachment) => {
      const view = loadedZones.get(zone)?.view;
      const port = view && (findExistingPort(view, attachment) ?? findWithdrawnPort(view, attachment));
      return port === undefined ? [] : describeRow("ports", "Logical_Switch_Port", port.switchPort);
    }),
  );
  return [...inIcNb, ...inZones];
}
