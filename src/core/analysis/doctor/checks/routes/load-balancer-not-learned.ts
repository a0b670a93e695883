import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/analysis/doctor/shared/route-options";

export const loadBalancerNotLearned = defineRejectedRouteCheck({
  code: "IC0604",
  name: "load-balancer-not-learned",
  severity: "info",
  title: "a zone does not learn advertised load balancer VIPs",
  reasons: ["load-balancer-not-allowed"],
  option: "ic-route-learn-lb",
  ...enableOptionSpec("ic-route-learn-lb"),
});
