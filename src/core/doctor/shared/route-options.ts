import type { Fix } from "#core/diagnostics/fixes";
import { setOptionFix, undrainFix } from "#core/diagnostics/fixes";
import { isDrained, isTrue, nbGlobalRef } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";

/** All route options, in any table, that are supported by this controller or by OVN's ovn-ic. */
export const ROUTE_OPTIONS = [
  "ic-route-adv",
  "ic-route-adv-default",
  "ic-route-adv-lb",
  "ic-route-blacklist",
  "ic-route-deny-adv",
  "ic-route-deny-learn",
  "ic-route-denylist",
  "ic-route-filter-adv",
  "ic-route-filter-learn",
  "ic-route-filter-tag",
  "ic-route-ipv4-next-hop-ipv6",
  "ic-route-learn",
  "ic-route-learn-check-nexthop",
  "ic-route-learn-default",
  "ic-route-learn-ignore-override",
  "ic-route-learn-lb",
  "ic-route-learn-min-plen",
  "ic-route-learn-min-plen-ipv6",
  "ic-route-learn-protect-connected",
  "ic-route-tag",
];

/** Returns the explanation and fix for routes that are rejected because an opt-in option is not set. */
export const enableOptionSpec = (option: string) => ({
  because: () => `${option} is not enabled`,
  fix: (_dropped: unknown, zone: LoadedZone): Fix[] => {
    const fix =
      option === "ic-route-adv" && isDrained(zone.view.options)
        ? undrainFix(zone.name)
        : setOptionFix(zone, nbGlobalRef(zone.view), option, "true");
    return [{ ...fix, condition: "the routes are needed" }];
  },
});

/** Returns a predicate that tests whether another zone enables both `ic-route-learn` and `option`. */
export function isLearnedByPeer(option: string) {
  return (zone: LoadedZone, { zones }: FleetState): boolean =>
    [...zones.values()].some(
      ({ name, view }) =>
        name !== zone.name &&
        isTrue(view?.options.get("ic-route-learn")) &&
        isTrue(view?.options.get(option)),
    );
}
