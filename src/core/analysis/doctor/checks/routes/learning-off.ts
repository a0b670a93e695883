import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/analysis/doctor/shared/route-options";
import { hasStaticTransitRoute } from "#core/analysis/doctor/shared/static-routing";

export const learningOff = defineRejectedRouteCheck({
  code: "IC0602",
  name: "learning-off",
  severity: "info",
  title: "route learning is disabled in a zone",
  reasons: ["learning-off"],
  appliesTo: ({ view }) => !hasStaticTransitRoute(view),
  ...enableOptionSpec("ic-route-learn"),
});
