import { defineRejectedRouteCheck } from "#analysis/doctor/framework/rejected-route-check";
import { removeRouteFixes } from "#analysis/fixes/fixes";

export const localRoutePreferred = defineRejectedRouteCheck({
  code: "IC0606",
  name: "local-route-preferred",
  severity: "info",
  title: "a route is not learned because a local route takes precedence",
  reasons: ["own-static-route-wins", "own-load-balancer-wins"],
  because: ({ decidedBy }) => `local ${decidedBy?.table} ${decidedBy?.name} takes precedence`,
  fix: ({ decidedBy }, { name, view }) =>
    removeRouteFixes(name, view, decidedBy?.uuid ?? "", {
      condition: "the remote route should be preferred",
    }),
});
