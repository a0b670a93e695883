import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import { enableOptionSpec, isLearnedByPeer } from "#core/analysis/doctor/shared/route-options";

export const loadBalancerNotAdvertised = defineRejectedRouteCheck({
  code: "IC0613",
  name: "load-balancer-not-advertised",
  severity: "info",
  title: "a zone does not advertise load balancer VIPs that another zone is configured to learn",
  reasons: ["load-balancer-not-allowed"],
  option: "ic-route-adv-lb",
  appliesTo: isLearnedByPeer("ic-route-learn-lb"),
  ...enableOptionSpec("ic-route-adv-lb"),
});
