/** Reports the owners that have no file in a directory, such as a tenant whose file was deleted. */

import { compareNatural } from "#core/util/natural-order";
import { formatNameList } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Verification } from "../pipeline/index.ts";
import type { Drift } from "./drift.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { listAllOwners } from "./tenant-rows.ts";

/**
 * Reports the manifests that own rows or keys, but are neither in `manifests` nor matched by `ignore_owners`.
 * Their objects are never pruned, because their files can be in another repository.
 */
export function findMissingManifests(deployment: DeploymentState, manifests: readonly Manifest[]): Drift[] {
  const names = new Set(manifests.map(getManifestName));
  const patterns = manifests.flatMap(({ ignore_owners = [] }) => ignore_owners);
  const isIgnored = (owner: string) =>
    patterns.some((pattern) =>
      pattern.endsWith("*") ? owner.startsWith(pattern.slice(0, -1)) : owner === pattern,
    );
  return [...listAllOwners(deployment)]
    .filter((owner) => !names.has(owner) && !isIgnored(owner))
    .sort(compareNatural)
    .map((name) => ({
      kind: "missing-manifest",
      manifest: name,
      port: "",
      zone: null,
      isLeading: true,
      text: `manifest "${name}" owns objects or settings, but has no file here; this plan does not remove them`,
      hints: [
        `to remove them, apply the directory with a file that has only ${JSON.stringify({ version: 1, name })}, and delete that file afterwards`,
        "if the file is in another repository, add the name to ignore_owners in a manifest here",
      ],
    }));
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
