import { removeRouteFixes } from "#core/diagnostics/fixes";
import { defineRejectedRouteCheck } from "#core/doctor/framework/rejected-route-check";

export const localRoutePreferred = defineRejectedRouteCheck({
  code: "IC0606",
  name: "local-route-preferred",
  severity: "info",
  title: "a route is not learned, since the router has one of its own",
  reasons: ["own-static-route-wins", "own-load-balancer-wins"],
  because: ({ decidedBy }) => `the router's own ${decidedBy?.table} ${decidedBy?.name} comes first`,
  fix: ({ decidedBy }, { name, view }) =>
    removeRouteFixes(name, view, decidedBy?.uuid ?? "", { condition: "the other zone's is wanted" }),
});
