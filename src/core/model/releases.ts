/**
 * Detects the releases of a zone's ovn-northd and controller, and checks how they behave. All comparisons of
 * OVN releases are in this file, and their data is in `release-table.ts`.
 */

import { isLinkLocalNexthop, parseAddress } from "../net/prefix.ts";
import type { Route } from "../schema/ic-sb.ts";
import {
  DENY_LEARN_OPTION,
  LEARN_LB_OPTION,
  NORTHD_VERSION_OPTION,
  ROUTE_ROUTER_KEY,
  ROUTE_SOURCE_KEY,
} from "../schema/keys/index.ts";
import { compareNatural } from "../util/natural-order.ts";
import { getRecordedIcNbUuid } from "./ic-database-reset.ts";
import { memoizePerPass } from "./memoize.ts";
import type { FirstVersions, ReleaseRange } from "./release-table.ts";
import {
  CONTROLLER_BEHAVIORS,
  CONTROLLER_LIMITATIONS,
  NEWEST_KNOWN_RELEASE,
  NORTHD_BEHAVIORS,
  OLDEST_TESTED_RELEASE,
  OPTION_RELEASES,
  RELEASE_OF_OLD_NB_SCHEMA,
  SCHEMA_VERSIONS,
} from "./release-table.ts";
import { isAggregateRoute } from "./route-aggregates.ts";
import type { ZoneView } from "./zone-view.ts";

/** The name of a behavior of the interconnection controller. */
export type ControllerBehavior = keyof typeof CONTROLLER_BEHAVIORS | keyof typeof CONTROLLER_LIMITATIONS;

/** The name of a behavior of ovn-northd or of the interconnection controller. */
export type Behavior = keyof typeof NORTHD_BEHAVIORS | ControllerBehavior;

const BEHAVIORS: Readonly<Record<Behavior, ReleaseRange>> = {
  ...NORTHD_BEHAVIORS,
  ...CONTROLLER_BEHAVIORS,
  ...CONTROLLER_LIMITATIONS,
};

/**
 * Checks whether a zone's ovn-northd or controller has a behavior.
 *
 * If the release is unknown, the result is an estimate. The release of ovn-northd is then inferred from the NB
 * schema, OVN's controller is assumed to lack the behavior, and a zone without a controller is assumed to get
 * this project's. A caller that needs certainty also checks `detectNorthdRelease` or `detectController`.
 *
 * @example if (!hasBehavior(view, "advertises-discard-routes")) return [];
 */
export const hasBehavior = memoizePerPass((view: ZoneView, behavior: Behavior): boolean => {
  if (behavior in NORTHD_BEHAVIORS)
    return versionHasBehavior(getNorthdVersion(view) ?? `${detectNorthdRelease(view).release}.0`, behavior);
  const { kind, release } = detectController(view);
  if (kind !== "ovn") return behavior in CONTROLLER_BEHAVIORS;
  return release !== null && versionHasBehavior(release, behavior);
});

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
  const [major, minor] = (view.schemas.version("nb") ?? "").split(".");
  const hasNewerSchema = compareNatural(`${major}.${minor}`, SCHEMA_VERSIONS[0].nb) > 0;
  return hasNewerSchema || detectNorthdRelease(view).release > NEWEST_KNOWN_RELEASE;
}

/** The interconnection controller of a zone. */
export interface ZoneController {
  /** `unknown` if no controller is active or has registered the zone. */
  readonly kind: "ovn-ic-tools" | "ovn" | "unknown";
  /**
   * The version of OVN's controller, such as `23.03.1`. Null if the zone runs a different controller or the
   * release is unknown.
   */
  readonly release: string | null;
}

/**
 * Returns the type of the controller that holds a zone's lock. If no controller is active, or if the lock was not
 * probed, the type is inferred from the rows that the last controller wrote.
 *
 * This project's controller stores the IC-NB UUID in NB_Global as a marker. The marker remains if OVN's
 * controller takes over, so the rows show a takeover only if there are routes that only OVN's controller writes.
 *
 * OVN's controller does not report its release, so the release of the zone's ovn-northd is used.
 */
export const detectController = memoizePerPass((view: ZoneView): ZoneController => {
  const { activeController } = view;
  if (activeController === "ovn-ic-tools") return { kind: activeController, release: null };
  const routes = view.zone === null ? [] : view.icSbIndexes.routeByZone.find(view.zone);
  const isOld = routes.some(lacksRouterId);
  const isWrittenByOvn = (route: Route) => hasLinkLocalNexthop(route) || advertisesDiscardRoute(view, route);
  if (activeController === null) {
    if (getRecordedIcNbUuid(view) !== null && !isOld && !routes.some(isWrittenByOvn))
      return { kind: "ovn-ic-tools", release: null };
    if (view.zone === null) return { kind: "unknown", release: null };
  }
  const release = getNorthdVersion(view);
  const isOlderThanNorthd = isOld && release !== null && versionHasBehavior(release, "router-id-in-routes");
  return { kind: "ovn", release: isOlderThanNorthd ? null : release };
});

/** Checks whether OVN's controller advertised a route before 23.09. */
export function lacksRouterId(route: Route): boolean {
  return ROUTE_SOURCE_KEY.has(route) && !ROUTE_ROUTER_KEY.has(route);
}

/** OVN's controller advertises a link-local next hop if the transit port has no IPv6 address. */
export function hasLinkLocalNexthop(route: Route): boolean {
  const address =
    ROUTE_SOURCE_KEY.has(route) && route.nexthop.includes(":") ? parseAddress(route.nexthop) : null;
  return address !== null && isLinkLocalNexthop(address);
}

/** OVN's controller advertises the discard route of an aggregate like any other static route. */
function advertisesDiscardRoute({ nb }: ZoneView, route: Route): boolean {
  const source = nb.Logical_Router_Static_Route.get(ROUTE_SOURCE_KEY.get(route));
  return source !== undefined && isAggregateRoute(source);
}

/** Formats a controller as a noun phrase, such as `OVN's ovn-ic 23.03.1`. */
export function describeController({ kind, release }: ZoneController): string {
  if (kind === "ovn") return `OVN's ovn-ic ${release ?? "(release unknown)"}`;
  return kind === "unknown" ? "an unknown controller" : kind;
}

/**
 * Returns the first OVN release that supports an option in the given table. Returns null if the option is one
 * of this project's extensions. Returns undefined if the option is unrelated to interconnection.
 */
export function getOptionRelease(option: string, table: string): string | null | undefined {
  return option === DENY_LEARN_OPTION.name && table === "NB_Global" ? null : OPTION_RELEASES.get(option);
}

/** Checks whether a controller supports an option in a table. Returns null if that is unknown. */
export function supportsOption(
  { kind, release }: ZoneController,
  option: string,
  table: string,
): boolean | null {
  const since = getOptionRelease(option, table);
  if (since === undefined || since === OLDEST_TESTED_RELEASE || kind === "ovn-ic-tools") return true;
  // Older releases behave as if this option were enabled, so it can be set in preparation for an upgrade.
  if (option === LEARN_LB_OPTION.name) return true;
  if (kind === "unknown") return null;
  if (since === null) return false;
  return release === null ? null : getRelease(release) >= since;
}
