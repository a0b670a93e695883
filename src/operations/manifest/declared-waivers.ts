/** The entries of `allow` in manifests: their validity, and the entry that a refusal suggests. */

import { toPrintableJson } from "#core/util/printable";
import type { Hint, Problem } from "#core/util/problem";
import type { ChangeRequest, Waiver, WaiverSigners } from "../pipeline/index.ts";
import { IDENTITY_FORMS, isCompleteIdentity } from "../pipeline/index.ts";
import { ManifestError } from "./location.ts";
import type { Manifest, WaiverManifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import type { AppliedPart } from "./manifest-changes.ts";
import { listManifestChanges } from "./manifest-changes.ts";
import { createSignerFinder, formatManifests } from "./waiver-signers.ts";

const MAX_WAIVER_DAYS = 30;
/** The validity of a suggested entry, which must last until its pull request is merged. */
const SUGGESTED_WAIVER_DAYS = 7;
const SUGGESTED_REASON = "TODO: explain";
const DAY_MS = 86_400_000;

/**
 * Adds the waivers of some manifests to their request, and a warning for each one that has expired or still has the
 * suggested reason.
 *
 * @throws ManifestError if an entry has an incomplete identity, or a date that is impossible or too far ahead
 */
export function addDeclaredWaivers(
  request: ChangeRequest,
  manifests: readonly Manifest[],
  part: AppliedPart,
  now = new Date(),
): ChangeRequest {
  const entries: Waiver[] = [];
  const warnings: Problem[] = [];
  for (const manifest of manifests) {
    const name = getManifestName(manifest);
    for (const [index, entry] of (manifest.allow ?? []).entries()) {
      requireValidEntry(name, index, entry, now);
      const { identity, reason, until } = entry;
      if (until >= formatDay(now)) entries.push({ identity, manifest: name, reason, until });
      else
        warnings.push({
          zone: null,
          text: `waiver ${identity} of manifest "${name}" expired on ${until}`,
          hints: ["remove the entry, or give it a later date if its change has not been applied"],
        });
      if (reason === SUGGESTED_REASON)
        warnings.push({
          zone: null,
          text: `waiver ${identity} of manifest "${name}" gives no reason`,
          hints: [`replace "${SUGGESTED_REASON}", because the databases' logs record the reason`],
        });
    }
  }
  return {
    ...request,
    warnings: [...(request.warnings ?? []), ...warnings],
    waivers: {
      entries,
      createSignerFinder: (deployment, steps) =>
        createSignerFinder(deployment, manifests, listManifestChanges(deployment, manifests, part, steps)),
      suggest: (identity, signers) => suggestEntry(identity, signers, now),
    },
  };
}

function requireValidEntry(
  manifest: string,
  index: number,
  { identity, until }: WaiverManifest,
  now: Date,
): void {
  const reject = (key: keyof WaiverManifest, why: string, hint: string) =>
    new ManifestError(
      [manifest, "allow", String(index), key],
      `invalid waiver ${identity} of manifest "${manifest}": ${why}`,
      { code: "invalid-argument", hints: [hint] },
    );
  if (!isCompleteIdentity(identity))
    throw reject("identity", "not a complete identity", `copy it from the refusal: ${IDENTITY_FORMS}`);
  // `Date` accepts February 30, and returns a day in March.
  const time = new Date(until);
  if (Number.isNaN(time.getTime()) || formatDay(time) !== until)
    throw reject("until", `${until} is not a valid date`, "write the last day of the waiver as YYYY-MM-DD");
  const limit = formatDay(now, MAX_WAIVER_DAYS);
  if (until > limit)
    throw reject("until", `${until} is more than ${MAX_WAIVER_DAYS} days ahead`, `use ${limit} or earlier`);
}

function suggestEntry(identity: string, { manifests, obstacle }: WaiverSigners, now: Date): Hint {
  if (manifests.length === 0)
    return `no manifest can waive ${identity}${obstacle === undefined ? "" : `: ${obstacle}`}`;
  // A JSON string is also a YAML string, in every version of YAML.
  const until = formatDay(now, SUGGESTED_WAIVER_DAYS);
  const entry = `{identity: ${toPrintableJson(identity)}, reason: "${SUGGESTED_REASON}", until: "${until}"}`;
  return `to accept it, add this entry to the list allow in ${formatManifests(manifests)}: ${entry}`;
}

/** Formats a time as its day in UTC, such as `2027-01-31`. */
function formatDay(time: Date, daysLater = 0): string {
  return new Date(time.getTime() + daysLater * DAY_MS).toISOString().slice(0, "YYYY-MM-DD".length);
}
