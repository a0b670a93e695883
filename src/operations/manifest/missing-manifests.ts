/** Reports the owners that have no file in a directory, such as a tenant whose file was deleted. */

import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { formatNameList } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Verification } from "../pipeline/index.ts";
import type { Drift } from "./drift.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, isIgnoredOwner } from "./manifest.ts";
import { isDefinedIn, listOwnedObjects, selectLiveTransits } from "./owned-objects.ts";
import { listAllOwners } from "./tenant-rows.ts";

/** Lists the owners of rows or keys that are neither a name nor a previous name of `manifests`, nor in `ignore_owners`. */
export function listMissingOwners(deployment: DeploymentState, manifests: readonly Manifest[]): string[] {
  const names = new Set(manifests.flatMap((manifest) => [getManifestName(manifest), manifest.renamed_from]));
  return [...listAllOwners(deployment)]
    .filter((owner) => !names.has(owner) && !isIgnoredOwner(manifests, owner))
    .sort(compareNatural);
}

/** Reports the missing owners. Their objects are never pruned, because their files can be in another repository. */
export function findMissingManifests(deployment: DeploymentState, manifests: readonly Manifest[]): Drift[] {
  const byTransit = groupByKeys(manifests, ({ transit_switches, transit_routers }) =>
    Object.keys({ ...transit_switches, ...transit_routers }),
  );
  return listMissingOwners(deployment, manifests).map((name) => ({
    kind: "missing-manifest",
    manifest: name,
    port: "",
    zone: null,
    isLeading: true,
    text: `manifest "${name}" owns objects or settings, but has no file here; this plan does not remove them`,
    hints: [
      ...suggestSuccessor(deployment, name, byTransit),
      ...listOwnerHints(deployment, name),
      "if the file is in another repository, add the name to ignore_owners in a manifest here",
    ],
  }));
}

/**
 * Proposes `renamed_from` for the only manifest that lists all objects of an owner. A restore of IC-NB leaves this
 * state if it undoes a rename: the transits have the old name, and the ports in the zones have the new one.
 *
 * @param byTransit the manifests, by the names of the transits that they list
 */
function suggestSuccessor(
  deployment: DeploymentState,
  owner: string,
  byTransit: ReadonlyMap<string, readonly Manifest[]>,
): string[] {
  const objects = listOwnedObjects(deployment, owner);
  const transit = objects.find(({ kind }) => kind === "switches" || kind === "routers");
  const [manifest, other] = (byTransit.get(transit?.name ?? "") ?? []).filter((candidate) =>
    objects.every((object) => isDefinedIn(object, candidate)),
  );
  if (manifest === undefined || other !== undefined) return [];
  const name = getManifestName(manifest);
  return listOwnedObjects(deployment, name).every((object) => object.isListedIn(manifest))
    ? [`if "${owner}" is a previous name of manifest "${name}", set "renamed_from: ${owner}" in it`]
    : [];
}

/** The file may have been renamed or deleted by mistake, so no hint deletes a transit that has ports. */
function listOwnerHints(deployment: DeploymentState, name: string): string[] {
  const objects = listOwnedObjects(deployment, name);
  const live = selectLiveTransits(deployment, objects).sort(compareNatural);
  if (live.length > 0)
    return [
      `restore its file, because ${formatNameList(live)} still ${live.length === 1 ? "has" : "have"} ports; to offboard it, see "Deleting a manifest" in ovn-icctl-apply(8)`,
    ];
  return [
    `to remove them, apply the directory with a file that has only ${JSON.stringify({ version: 1, name })}, and delete that file afterwards`,
    // Without objects, nothing shows which manifest has the new name.
    ...(objects.length === 0 ? [`if the manifest has a new name, set "renamed_from: ${name}" in it`] : []),
  ];
}

/**
 * Marks a prune as incomplete if it has left the objects of `owners` in place. These are not `manualSteps` of the
 * request, which would hide that the move of a port is pending, and so prevent its rollback.
 */
export function markIncompletePrune(verification: Verification, owners: readonly string[]): Verification {
  if (owners.length === 0) return verification;
  const { result, findings } = verification;
  const isSuccess = result === "verified" || result === "unverified" || result === "scheduled";
  const names = formatNameList(owners.map((name) => `"${name}"`));
  const text = `the objects of ${names} remain, because the directory has no manifest of that name`;
  return {
    ...verification,
    result: isSuccess ? "incomplete" : result,
    findings: [...findings, { zone: null, text }],
  };
}
