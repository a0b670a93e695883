import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/analysis/doctor/shared/route-options";

export const defaultRouteNotLearned = defineRejectedRouteCheck({
  code: "IC0603",
  name: "default-route-not-learned",
  severity: "info",
  title: "a zone does not learn an advertised default route",
  reasons: ["default-route-not-allowed"],
  option: "ic-route-learn-default",
  ...enableOptionSpec("ic-route-learn-default"),
});
