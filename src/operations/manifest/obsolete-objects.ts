/** Reports the objects that manifests own but no longer list. */
import { listReservations } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PlanningSession } from "../pipeline/index.ts";
import { REPLACE_MANIFEST_PREFIX } from "../pipeline/index.ts";
import { listObsoleteIcObjects, TRANSIT_KINDS } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, listObsoleteAttachments, listObsoleteChassisGroups } from "./apply-zone.ts";
import { findExistingPort, findWithdrawnPort } from "./existing-ports.ts";
import type { LocatedProblem } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, listsObjects } from "./manifest.ts";
import { findFormerPort } from "./missing-routers.ts";
import type { ManifestObject } from "./ownership.ts";
import { getCreator } from "./ownership.ts";

/** Counts objects and describes them in a phrase, such as `transit switch ts1 and 2 ports`. */
export function summarizeObjects(objects: readonly ManifestObject[]): { count: number; subject: string } {
  const list = (selected: ManifestObject["kind"]) =>
    objects.flatMap(({ kind, name }) => (kind === selected ? name : [])).sort();
  const ports = list("ports");
  const subject = [
    ...summarizeNames("transit switch", list("switches"), "transit switches"),
    ...summarizeNames("transit router", list("routers")),
    ...summarizeNames("HA chassis group", list("groups")),
    ...(ports.length === 0 ? [] : [formatCountedNoun(ports.length, "port")]),
  ].join(" and ");
  return { count: objects.length, subject };
}

/** Lists the objects that belong to the manifests but are no longer listed in them. Only `--prune` deletes them. */
export function listObsoleteObjects(
  session: PlanningSession,
  manifests: readonly Manifest[],
  requests: readonly ZoneRequest[],
): ManifestObject[] {
  const inZones = requests.flatMap((request): ManifestObject[] => {
    const txn = session.openZone("nb", request.zone).draft();
    return [
      ...listObsoleteAttachments(txn, request).map(
        ({ owner, port }) => ({ kind: "ports", name: port.name, owner }) as const,
      ),
      ...listObsoleteChassisGroups(txn, request).map(
        (group) =>
          ({ kind: "groups", name: group.name, owner: getCreator("HA_Chassis_Group", group) }) as const,
      ),
    ];
  });
  return [...listObsoleteIcObjects(session.icNb.draft(), manifests), ...inZones];
}

/** Warns about the obsolete objects of a change that does not prune. */
export function describeObsoleteObjects(objects: readonly ManifestObject[]): Problem[] {
  const { count, subject } = summarizeObjects(objects);
  if (count === 0) return [];
  const [verb, pronoun] = count === 1 ? ["is", "it"] : ["are", "them"];
  return [
    {
      zone: null,
      text: `${subject} ${verb} no longer in the manifest`,
      hints: [{ parts: ["use ", { option: "prune" }, ` to delete ${pronoun}`] }],
    },
  ];
}

/**
 * Reports each manifest that lists objects, but none that its name owns, while that name has obsolete objects. Such a
 * manifest is probably a copy of another tenant's. Even without a prune, both tenants would get one owner, and the
 * next prune of either would delete the other. HA chassis groups do not count, because tenants can share them.
 *
 * @param manifests the whole manifests, including the zones that are not applied
 * @param requests their suspended attachments count as listed objects of the name
 */
export function findReplacedManifests(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
  obsolete: readonly ManifestObject[],
  requests: readonly ZoneRequest[] = [],
): LocatedProblem[] {
  const suspending = new Set(requests.flatMap(({ suspended = [] }) => suspended.map(({ owner }) => owner)));
  return manifests.flatMap((manifest) => {
    const name = getManifestName(manifest);
    const lost = obsolete.filter(({ kind, owner }) => owner === name && kind !== "groups");
    if (lost.length === 0 || !listsObjects(manifest) || suspending.has(name)) return [];
    if (listsOwnIcRow(deployment, manifest) || listsOwnAttachment(deployment, manifest)) return [];
    return {
      zone: null,
      location: [name, "name"],
      text: `manifest "${name}" lists none of the objects that its name owns, so a prune would delete ${summarizeObjects(lost).subject}`,
      waiver: REPLACE_MANIFEST_PREFIX + name,
      subjects: { manifests: [name] },
      hints: [`if manifest "${name}" is a copy or describes another tenant, give it its own name`],
    };
  });
}

function listsOwnIcRow({ ic }: DeploymentState, manifest: Manifest): boolean {
  return TRANSIT_KINDS.some(({ table, section, portTable }) => {
    const transits = manifest[section] ?? {};
    const ports = Object.values(transits).flatMap((spec) => Object.keys(spec?.ports ?? {}));
    const ownsAny = (rows: typeof table | typeof portTable, names: readonly string[]) =>
      [...ic.icNb[rows]].some(
        (row) => getCreator(rows, row) === getManifestName(manifest) && names.includes(row.name),
      );
    return ownsAny(table, Object.keys(transits)) || ownsAny(portTable, ports);
  });
}

function listsOwnAttachment({ ic, loadedZones }: DeploymentState, manifest: Manifest): boolean {
  const name = getManifestName(manifest);
  return Object.entries(manifest.zones ?? {}).some(([zone, spec]) =>
    listDesiredAttachments(new Map([[name, spec ?? {}]])).some((attachment) => {
      const view = loadedZones.get(zone)?.view;
      if (view !== undefined) {
        const port = findExistingPort(view, attachment) ?? findWithdrawnPort(view, attachment);
        if (port === undefined) return findFormerPort(view, zone, attachment) !== undefined;
        return getCreator("Logical_Switch_Port", port.switchPort) === name;
      }
      // The owner of a peer's port cannot be read, but a reservation shows that the port is not new.
      const ids = ic.icNbIndexes.transitSwitchByName.get(attachment.transitSwitch)?.external_ids;
      return listReservations(ids ?? new Map()).some(({ owner }) => owner === `${zone}/${attachment.router}`);
    }),
  );
}
