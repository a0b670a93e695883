import { defineRejectedRouteCheck } from "#core/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/doctor/shared/route-options";
import { hasStaticTransitRoute } from "#core/doctor/shared/static-routing";

export const learningOff = defineRejectedRouteCheck({
  code: "IC0602",
  name: "learning-off",
  severity: "info",
  title: "route learning is disabled in a zone",
  reasons: ["learning-off"],
  appliesTo: ({ view }) => !hasStaticTransitRoute(view),
  ...enableOptionSpec("ic-route-learn"),
});
