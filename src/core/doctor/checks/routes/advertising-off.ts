import { defineRejectedRouteCheck } from "#core/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/doctor/shared/route-options";

export const advertisingOff = defineRejectedRouteCheck({
  code: "IC0601",
  name: "advertising-off",
  severity: "info",
  title: "route advertisement is disabled in a zone",
  reasons: ["advertising-off"],
  ...enableOptionSpec("ic-route-adv"),
});
