/** Recognizes a manifest whose name has changed without `renamed_from`, as after the revert of a rename. */
import type { Hint } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { ForeignObjectError, ManifestError } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, isIgnoredOwner, listAttachedSwitches } from "./manifest.ts";
import { listMissingOwners } from "./missing-manifests.ts";
import { summarizeObjects } from "./obsolete-objects.ts";
import { isDefinedIn, listOwnedObjects } from "./owned-objects.ts";
import { listAllOwners } from "./tenant-rows.ts";

/**
 * Proposes `renamed_from` in an error about another owner's object, if the manifests can be planned with that line.
 *
 * @param plan checks whether manifests can be applied
 * @returns the error to throw
 */
export async function suggestRename(
  error: unknown,
  manifests: readonly Manifest[],
  plan: (manifests: readonly Manifest[]) => Promise<boolean>,
): Promise<unknown> {
  if (!(error instanceof ForeignObjectError)) return error;
  const { location, holder, message, code, hints } = error;
  const [name] = location;
  const manifest = manifests.find((other) => getManifestName(other) === name);
  const isTaken = manifests.some((other) => [getManifestName(other), other.renamed_from].includes(holder));
  if (manifest === undefined || isTaken || isIgnoredOwner(manifests, holder)) return error;
  const renamed = { ...manifest, renamed_from: holder };
  const succeeds = async (all: readonly Manifest[]): Promise<boolean> => {
    try {
      return await plan(all);
    } catch (failure) {
      if (!(failure instanceof ProblemError)) throw failure;
      // One commit can rename several manifests, and the next run reports the next of them.
      const isUnrelated = failure instanceof ManifestError && failure.location[0] !== name;
      return isUnrelated && all.length > 1 && succeeds([renamed]);
    }
  };
  if (!(await succeeds(manifests.map((other) => (other === manifest ? renamed : other))))) return error;
  const hint: Hint = `if "${holder}" is the previous name of this manifest, set "renamed_from: ${holder}" in it`;
  // The other hints transfer a single port, and would leave its switch with the previous name.
  const otherwise = hints
    .slice(0, 1)
    .map((other) => (typeof other === "string" ? `otherwise, ${other}` : other));
  return new ManifestError(location, message, { code, cause: error, hints: [hint, ...otherwise] });
}

/**
 * Covers the manifests without routers' ports, such as that of a hub. Several manifests can list their objects, so a
 * new name would otherwise be accepted, and own nothing.
 *
 * @throws ForeignObjectError if such a manifest owns nothing, and lists all objects of an owner that has no file
 */
export function requireDeclaredRenames(deployment: DeploymentState, manifests: readonly Manifest[]): void {
  const missing = listMissingOwners(deployment, manifests);
  if (missing.length === 0) return;
  const owners = listAllOwners(deployment);
  const candidates = manifests.filter(
    (manifest) => !owners.has(getManifestName(manifest)) && listAttachedSwitches(manifest).length === 0,
  );
  if (candidates.length === 0) return;
  for (const holder of missing) {
    const objects = listOwnedObjects(deployment, holder);
    const manifest = candidates.find((other) => objects.every((object) => isDefinedIn(object, other)));
    if (objects.length === 0 || manifest === undefined) continue;
    const name = getManifestName(manifest);
    throw new ForeignObjectError(
      [name, "name"],
      holder,
      `manifest "${name}" lists ${summarizeObjects(objects).subject} of manifest "${holder}", which has no file here`,
      [
        `restore the file of "${holder}", or add that name to ignore_owners if the file is in another repository`,
      ],
    );
  }
}
