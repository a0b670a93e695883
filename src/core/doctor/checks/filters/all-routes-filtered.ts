import { defineRejectedRouteCheck } from "#core/doctor/framework/rejected-route-check";
import type { RejectionGroup } from "#core/doctor/framework/zone-dry-run";
import { suggestRouteFix } from "#core/explain/index";
import type { Diagnostic } from "#core/model/index";
import { isLearnedRoute } from "#core/model/index";
import type { LoadedZone } from "#core/state/fleet-state";

export const allRoutesFiltered = defineRejectedRouteCheck({
  code: "IC0508",
  name: "all-routes-filtered",
  severity: "warning",
  title: "a zone exchanges no routes at all, as a filter keeps them back",
  reasons: ["deny-list", "allow-list", "tag"],
  isPersistent: blocksAllRoutes,
  because: ({ decidedBy, example }) =>
    `${decidedBy?.option}=${decidedBy?.value} keeps that back, and the zone ${isRemoteRoute(example) ? "learns" : "advertises"} nothing else`,
  fix: ({ reason, decidedBy, example }, { name: zone, view }) => {
    const [prefix = ""] = example.text.split(" ");
    const fix = decidedBy === undefined ? null : suggestRouteFix(view, { reason, decidedBy }, { prefix });
    return fix === null ? [] : [{ zone, argv: fix.command, condition: "it is wanted" }];
  },
});

/** Whether it is another zone's route that was left out, and not one of its own. */
function isRemoteRoute({ subject }: Diagnostic): boolean {
  return subject.database === "icSb";
}

/** Whether nothing gets past a filter. That a list has no prefix is a mistake by itself (IC0502). */
function blocksAllRoutes({ reason, decidedBy, example }: RejectionGroup, { view }: LoadedZone): boolean {
  if (reason === "allow-list" && view.getPrefixList(decidedBy?.value).prefixes.length === 0) return false;
  return isRemoteRoute(example)
    ? ![...view.nb.Logical_Router_Static_Route].some(isLearnedRoute)
    : view.icSbIndexes.routeByZone.count(view.zone ?? "") === 0;
}
