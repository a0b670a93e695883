import { defineRejectedRouteCheck } from "#core/doctor/framework/rejected-route-check";
import { enableOptionSpec } from "#core/doctor/shared/route-options";
import { isReachedByStaticRoutes } from "#core/doctor/shared/static-routing";
import { isDrained } from "#core/model/index";

export const advertisingOff = defineRejectedRouteCheck({
  code: "IC0601",
  name: "advertising-off",
  severity: "info",
  title: "route advertisement is disabled in a zone",
  reasons: ["advertising-off"],
  appliesTo: (zone, fleet) => isDrained(zone.view.options) || !isReachedByStaticRoutes(zone, fleet),
  ...enableOptionSpec("ic-route-adv"),
});
