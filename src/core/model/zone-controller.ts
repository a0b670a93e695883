/** Detects which controller runs a zone, and which options that controller supports. */
import { isLinkLocalNexthop, parseAddress } from "../net/prefix.ts";
import type { Route } from "../schema/ic-sb.ts";
import { compareNatural } from "../util/natural-order.ts";
import { getRecordedIcNbUuid } from "./ic-database-reset.ts";
import { memoizePerPass } from "./memoize.ts";
import { isAggregateRoute } from "./route-aggregates.ts";
import type { ZoneView } from "./zone-view.ts";

/** The interconnection controller of a zone. */
export interface ZoneController {
  /** `unknown` if no controller has registered the zone. */
  readonly kind: "ovn-ic-tools" | "ovn" | "unknown";
  /**
   * The release of OVN's controller, such as `23.03.1`. Null if the zone runs a different controller or the
   * release is unknown.
   */
  readonly release: string | null;
}

/**
 * Infers a zone's controller type from the rows that the controller wrote. The result does not indicate
 * whether the controller is running.
 *
 * This project's controller stores the IC-NB UUID in NB_Global as a marker. The marker remains if OVN's
 * controller takes over. A takeover is therefore detected by looking for routes that only OVN's controller
 * writes. If there are no such routes, the takeover is not detected until the marker is removed.
 *
 * OVN's controller does not report its release, so the release of the zone's ovn-northd is used.
 */
export const detectController = memoizePerPass((view: ZoneView): ZoneController => {
  const routes = view.zone === null ? [] : view.icSbIndexes.routeByZone.find(view.zone);
  const isOld = routes.some(lacksRouterId);
  const isWrittenByOvn = (route: Route) => hasLinkLocalNexthop(route) || advertisesDiscardRoute(view, route);
  if (getRecordedIcNbUuid(view) !== null && !isOld && !routes.some(isWrittenByOvn))
    return { kind: "ovn-ic-tools", release: null };
  if (view.zone === null) return { kind: "unknown", release: null };
  const release = getNorthdVersion(view);
  const isOlderThanNorthd = isOld && release !== null && compareNatural(release, ROUTER_ID_RELEASE) >= 0;
  return { kind: "ovn", release: isOlderThanNorthd ? null : release };
});

/** Returns the version of the zone's ovn-northd, such as `23.03.1`, or null if it has not reported one. */
export function getNorthdVersion({ options }: ZoneView): string | null {
  return /^\d+\.\d+\.\d+/.exec(options.get("northd_internal_version") ?? "")?.[0] ?? null;
}

/**
 * Checks whether a zone's controller is known to share a particular behavior with this project's controller.
 *
 * @param since the first OVN release with the behavior; null if no release has the behavior
 */
export function hasOvnBehavior({ kind, release }: ZoneController, since: string | null): boolean {
  return kind !== "ovn" || (since !== null && release !== null && compareNatural(release, since) >= 0);
}

/** The first OVN release that writes `external_ids:lr-id` in advertised routes. */
const ROUTER_ID_RELEASE = "23.09";

function lacksRouterId({ external_ids: ids }: Route): boolean {
  return ids.has("nb-id") && !ids.has("lr-id");
}

/** OVN's controller advertises a link-local next hop if the transit port has no IPv6 address. */
function hasLinkLocalNexthop({ nexthop, external_ids: ids }: Route): boolean {
  const address = ids.has("nb-id") && nexthop.includes(":") ? parseAddress(nexthop) : null;
  return address !== null && isLinkLocalNexthop(address);
}

/** OVN's controller advertises the discard route of an aggregate like any other static route. */
function advertisesDiscardRoute({ nb }: ZoneView, { external_ids: ids }: Route): boolean {
  const source = nb.Logical_Router_Static_Route.get(ids.get("nb-id") ?? "");
  return source !== undefined && isAggregateRoute(source);
}

/** Formats a controller as a noun phrase, such as `OVN's ovn-ic 23.03.1`. */
export function describeController({ kind, release }: ZoneController): string {
  if (kind === "ovn") return `OVN's ovn-ic ${release ?? "(release unknown)"}`;
  return kind === "unknown" ? "an unknown controller" : kind;
}

/**
 * The first OVN release that supports each NB_Global, router or router port option. A null value means that
 * the option is an extension that only this project's controller supports.
 * Each option was checked against the OVN 23.03.1 and 26.03.1 programs. All other release numbers in this
 * table come from OVN's documentation. `23.03` means 23.03 or earlier.
 */
export const OPTION_RELEASES: ReadonlyMap<string, string | null> = new Map([
  ["ic-route-adv", "23.03"],
  ["ic-route-adv-default", "23.03"],
  ["ic-route-blacklist", "23.03"],
  ["ic-route-learn", "23.03"],
  ["ic-route-learn-default", "23.03"],
  ["ic-route-denylist", "24.09"],
  ["ic-route-filter-tag", "25.03"],
  ["ic-route-tag", "25.03"],
  ["ic-route-adv-lb", "25.09"],
  ["ic-route-filter-adv", "25.09"],
  ["ic-route-filter-learn", "25.09"],
  ["ic-route-learn-lb", "25.09"],
  ["ic-route-deny-adv", "26.03"],
  ["ic-route-deny-learn", "26.03"],
  ["ic-as-adv", "26.09"],
  ["ic-as-learn", "26.09"],
  ["ic-route-ipv4-next-hop-ipv6", "26.09"],
  ["ic-encap-filter", null],
  ["ic-max-gateways", null],
  ["ic-max-ports", null],
  ["ic-max-routes", null],
  ["ic-max-svc-monitors", null],
  ["ic-port-address-check", null],
  ["ic-route-aggregate", null],
  ["ic-route-learn-check-nexthop", null],
  ["ic-route-learn-ignore-override", null],
  ["ic-route-learn-min-plen", null],
  ["ic-route-learn-min-plen-ipv6", null],
  ["ic-route-learn-protect-connected", null],
  ["ic-strict", null],
  ["ic-svc-monitor-deny", null],
  ["ic-svc-monitor-learn", null],
]);

/**
 * Returns the first OVN release that supports an option in the given table. Returns null if the option is one
 * of this project's extensions. Returns undefined if the option is unrelated to interconnection.
 */
export function getOptionRelease(option: string, table: string): string | null | undefined {
  return option === "ic-route-deny-learn" && table === "NB_Global" ? null : OPTION_RELEASES.get(option);
}

/** Checks whether a controller supports an option in a table. Returns null if that is unknown. */
export function supportsOption(
  { kind, release }: ZoneController,
  option: string,
  table: string,
): boolean | null {
  const since = getOptionRelease(option, table);
  if (since === undefined || since === "23.03" || kind === "ovn-ic-tools") return true;
  if (kind === "unknown") return null;
  if (since === null) return false;
  return release === null ? null : compareNatural(release, since) >= 0;
}
