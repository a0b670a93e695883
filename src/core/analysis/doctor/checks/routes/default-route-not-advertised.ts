import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import { enableOptionSpec, isLearnedByPeer } from "#core/analysis/doctor/shared/route-options";

export const defaultRouteNotAdvertised = defineRejectedRouteCheck({
  code: "IC0612",
  name: "default-route-not-advertised",
  severity: "info",
  title: "a zone does not advertise a default route that another zone is configured to learn",
  reasons: ["default-route-not-allowed"],
  option: "ic-route-adv-default",
  appliesTo: isLearnedByPeer("ic-route-learn-default"),
  ...enableOptionSpec("ic-route-adv-default"),
});
