/**
 * Compares OVN releases, and detects the release of a zone's ovn-northd. The data is in `release-table.ts`.
 */

import { NORTHD_VERSION_OPTION } from "../../schema/keys/index.ts";
import { nb } from "../../schema/nb.ts";
import { compareNatural } from "../../util/natural-order.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import type { FirstVersions, ReleaseRange } from "./release-table.ts";
import {
  CONTROLLER_BEHAVIORS,
  CONTROLLER_LIMITATIONS,
  NEWEST_KNOWN_RELEASE,
  NORTHD_BEHAVIORS,
  NORTHD_LIMITATIONS,
  RELEASE_OF_OLD_NB_SCHEMA,
  SCHEMA_VERSIONS,
} from "./release-table.ts";

type Limitations = typeof NORTHD_LIMITATIONS;

/** The name of a limitation that the newest known release still has. */
export type OpenLimitation = {
  [K in keyof Limitations]: Limitations[K] extends { until: FirstVersions } ? never : K;
}[keyof Limitations];

/** The name of a behavior of ovn-northd that is known for every release. */
export type NorthdBehavior = keyof typeof NORTHD_BEHAVIORS | Exclude<keyof Limitations, OpenLimitation>;

/** The name of a behavior of the interconnection controller. */
export type ControllerBehavior = keyof typeof CONTROLLER_BEHAVIORS | keyof typeof CONTROLLER_LIMITATIONS;

/** The name of a behavior of ovn-northd or of the interconnection controller. */
export type Behavior = NorthdBehavior | OpenLimitation | ControllerBehavior;

const BEHAVIORS: Readonly<Record<Behavior, ReleaseRange>> = {
  ...NORTHD_BEHAVIORS,
  ...NORTHD_LIMITATIONS,
  ...CONTROLLER_BEHAVIORS,
  ...CONTROLLER_LIMITATIONS,
};

/**
 * Checks whether a zone's ovn-northd has a behavior. If the release is unknown, it is inferred from the NB schema.
 * A caller that needs certainty also checks `detectNorthdRelease`.
 *
 * @example if (!hasBehavior(view, "override-connected")) return [];
 */
export const hasBehavior = memoizePerPass((view: ZoneView, behavior: NorthdBehavior): boolean =>
  versionHasBehavior(inferNorthdVersion(view), behavior),
);

/**
 * Checks whether a zone has a limitation. Returns null if its release is newer than the table, and so may have removed
 * the limitation. A failure that rests on it is then unknown. A plan assumes it; see `onAssumedLimitation`.
 */
export const hasLimitation = memoizePerPass((view: ZoneView, limitation: OpenLimitation): boolean | null => {
  if (isNewerThanTable(view)) {
    if (view.sources.onAssumedLimitation === undefined) return null;
    view.sources.onAssumedLimitation();
  }
  return versionHasBehavior(inferNorthdVersion(view), limitation);
});

/** Returns the version of a zone's ovn-northd, or else the first version of the release that has its NB schema. */
export const inferNorthdVersion = memoizePerPass(
  (view: ZoneView): string => getNorthdVersion(view) ?? `${detectNorthdRelease(view).release}.0`,
);

/** Checks whether OVN's programs of a version, such as `24.03.8`, have a behavior. */
export function versionHasBehavior(version: string, behavior: Behavior): boolean {
  const { since, until = [] } = BEHAVIORS[behavior];
  return (since === undefined || includesChange(version, since)) && !includesChange(version, until);
}

/**
 * Returns the oldest version after `version` that differs from it in a behavior, such as `25.03.2` for a fix that
 * 25.03.0 lacks. Returns undefined if there is none.
 */
export function findNextChange(version: string, behavior: Behavior): string | undefined {
  const { since = [], until = [] } = BEHAVIORS[behavior];
  const changes = versionHasBehavior(version, behavior) ? until : since;
  return changes.find((first) => compareNatural(first, version) > 0);
}

function includesChange(version: string, firstVersions: FirstVersions): boolean {
  const release = getRelease(version);
  const onBranch = firstVersions.find((first) => first.startsWith(release));
  if (onBranch === undefined) return release > (firstVersions.at(-1) ?? release);
  return compareNatural(version.startsWith(release) ? version : `${release}.0`, onBranch) >= 0;
}

/** OVN sets the patch number of its main branch to 90 after it branches a release. */
const MIN_DEVELOPMENT_PATCH = 90;

/** OVN had four releases a year until this one, and has had two since. */
const LAST_QUARTERLY_RELEASE = "23.09";

/** Returns the release (`YY.MM`) of a version. A development version belongs to the next release. */
export function getRelease(version: string): string {
  const [year = "", month = "", patch = "0"] = version.split(".");
  const branch = `${year}.${month}`;
  if (Number(patch) < MIN_DEVELOPMENT_PATCH) return branch;
  const next = Number(month) + (branch < LAST_QUARTERLY_RELEASE ? 3 : 6);
  const parts = next > 12 ? [Number(year) + 1, next - 12] : [year, next];
  return parts.map((part) => String(part).padStart(2, "0")).join(".");
}

/** The OVN release of a zone's ovn-northd. */
export interface NorthdRelease {
  /** For example, `26.03`. A development version belongs to the next release: 26.03.90 is `26.09`. */
  readonly release: string;
  /** false if ovn-northd did not report its version and the release was inferred from the NB schema. */
  readonly certain: boolean;
}

/** Detects the release of a zone's ovn-northd. */
export const detectNorthdRelease = memoizePerPass((view: ZoneView): NorthdRelease => {
  const version = getNorthdVersion(view);
  if (version !== null) return { release: getRelease(version), certain: true };
  return { release: detectSchemaRelease(view, "nb") ?? RELEASE_OF_OLD_NB_SCHEMA, certain: false };
});

/** Returns the newest release whose schema a database has at least. Returns undefined for a schema before 24.03. */
export function detectSchemaRelease(
  { schemas }: ZoneView,
  database: "nb" | "icNb" | "icSb",
): string | undefined {
  const actual = schemas.version(database) ?? "";
  return SCHEMA_VERSIONS.find((versions) => compareNatural(actual, versions[database]) >= 0)?.release;
}

/** Returns the version of the zone's ovn-northd, such as `23.03.1`, or null if it has not reported one. */
export function getNorthdVersion(view: Pick<ZoneView, "options">): string | null {
  return /^\d{2}\.\d{2}\.\d+/.exec(NORTHD_VERSION_OPTION.get(view) ?? "")?.[0] ?? null;
}

/** Checks whether a zone runs a release that the tables do not describe, and so may support unknown options. */
export function isNewerThanTable(view: ZoneView): boolean {
  const hasNewerSchema =
    compareNatural(omitPatch(view.schemas.version("nb") ?? ""), omitPatch(nb.version)) > 0;
  return hasNewerSchema || detectNorthdRelease(view).release > NEWEST_KNOWN_RELEASE;
}

const omitPatch = (version: string) => version.split(".", 2).join(".");
