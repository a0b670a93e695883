/** Detects the type and release of a zone's controller, and checks how it behaves. */

import { getRecordedIcNbUuid } from "#core/model/recovery/ic-database-reset";
import { CONTROLLER_BEHAVIORS, OLDEST_TESTED_RELEASE } from "#core/model/releases/release-table";
import type { ControllerBehavior } from "#core/model/releases/releases";
import { getNorthdVersion, getRelease, versionHasBehavior } from "#core/model/releases/releases";
import { isAggregateRoute } from "#core/model/routing/route-aggregates";
import { memoizePerPass } from "#core/model/tables/memoize";
import type { ZoneView } from "#core/model/zone/zone-view";
import { isLinkLocalNexthop, parseAddress } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { IC_OPTIONS, LEARN_LB_OPTION, ROUTE_ROUTER_KEY, ROUTE_SOURCE_KEY } from "#core/schema/keys/index";
import type { ActiveController } from "../liveness/liveness.ts";
import type { LoadedZone } from "./deployment-state.ts";

/**
 * Checks whether a zone's controller has a behavior. OVN's controller of an unknown release is assumed to lack the
 * behavior, and a zone without a controller is assumed to get this project's. A caller that needs certainty also
 * checks `detectController`.
 *
 * @example if (!hasControllerBehavior(zone, "advertises-discard-routes")) return [];
 */
export function hasControllerBehavior(zone: LoadedZone, behavior: ControllerBehavior): boolean {
  const { kind, release } = detectController(zone);
  if (kind !== "ovn") return behavior in CONTROLLER_BEHAVIORS;
  return release !== null && versionHasBehavior(release, behavior);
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
export function detectController({ view, liveness }: LoadedZone): ZoneController {
  return inferController(view, liveness.activeController ?? "none");
}

const inferController = memoizePerPass(
  (view: ZoneView, activeController: NonNullable<ActiveController> | "none"): ZoneController => {
    if (activeController === "ovn-ic-tools") return { kind: activeController, release: null };
    const routes = view.icSbIndexes.routeByZone.find(view.zone);
    const isOld = routes.some(lacksRouterId);
    const isWrittenByOvn = (route: Route) =>
      hasLinkLocalNexthop(route) || advertisesDiscardRoute(view, route);
    if (activeController !== "ovn") {
      if (getRecordedIcNbUuid(view) !== null && !isOld && !routes.some(isWrittenByOvn))
        return { kind: "ovn-ic-tools", release: null };
      if (view.zone === null) return { kind: "unknown", release: null };
    }
    const release = getNorthdVersion(view);
    const isOlderThanNorthd = isOld && release !== null && versionHasBehavior(release, "router-id-in-routes");
    return { kind: "ovn", release: isOlderThanNorthd ? null : release };
  },
);

/** Checks whether OVN's controller advertised a route before 23.09. */
export function lacksRouterId(route: Route): boolean {
  return ROUTE_SOURCE_KEY.has(route) && !ROUTE_ROUTER_KEY.has(route);
}

/** Checks whether a controller has advertised a route with a link-local next hop. */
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
  const declaration = IC_OPTIONS.get(option);
  return declaration?.since === "extension" || declaration?.extendedTo === table ? null : declaration?.since;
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
