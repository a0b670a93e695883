import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import type { RejectionGroup } from "#core/analysis/doctor/framework/zone-dry-run";
import { suggestRouteFix } from "#core/analysis/explain/index";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import type { Diagnostic } from "#core/model/index";
import { isLearnedRoute } from "#core/model/index";

export const allRoutesFiltered = defineRejectedRouteCheck({
  code: "IC0508",
  name: "all-routes-filtered",
  severity: "warning",
  title: "a filter blocks all routes to or from a zone",
  reasons: ["deny-list", "allow-list", "tag"],
  isPersistent: blocksAllRoutes,
  because: ({ decidedBy, example }) =>
    `blocked by ${decidedBy?.option}=${decidedBy?.value}, so the zone does not ${isRemoteRoute(example) ? "learn" : "advertise"} any routes`,
  fix: ({ reason, decidedBy, example }, { name: zone, view }) => {
    const [prefix = ""] = example.text.split(" ");
    const fix = decidedBy === undefined ? null : suggestRouteFix(view, { reason, decidedBy }, { prefix });
    return fix === null ? [] : [{ zone, argv: fix.command, condition: "the route is needed" }];
  },
});

/** Returns whether the rejected route comes from another zone. */
function isRemoteRoute({ subject }: Diagnostic): boolean {
  return subject.database === "icSb";
}

/**
 * Returns whether a prefix filter blocks every route. An allow list that has no valid prefix is not counted,
 * because check IC0502 already reports it.
 */
function blocksAllRoutes({ reason, decidedBy, example }: RejectionGroup, { view }: LoadedZone): boolean {
  if (reason === "allow-list" && view.getPrefixList(decidedBy?.value).prefixes.length === 0) return false;
  return isRemoteRoute(example)
    ? ![...view.nb.Logical_Router_Static_Route].some(isLearnedRoute)
    : view.icSbIndexes.routeByZone.count(view.zone ?? "") === 0;
}
