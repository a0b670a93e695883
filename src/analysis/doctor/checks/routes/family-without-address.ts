import { defineCheck } from "#analysis/doctor/framework/check";
import { reportRejectedRoutes } from "#analysis/doctor/framework/report-rejected-routes";
import { nbctlFix } from "#analysis/fixes/fixes";
import { isLinkLocalNexthop, parsePrefix } from "#core/net/prefix";

export const familyWithoutAddress = defineCheck({
  code: "IC0605",
  name: "family-without-address",
  subject: "interconnection",
  severity: "warning",
  degrades: "no-routes",
  title: "a transit switch port has no IPv4 or IPv6 address to use as a route's next hop",
  findIn: reportRejectedRoutes({
    reasons: ["no-ipv4-address-on-port", "no-ipv6-address-on-port"],
    // The rejection is only temporary if the router port already has a suitable address, because the controller
    // is about to copy that address to IC-SB.
    shouldReport: ({ reason, decidedBy }, { view }) => {
      const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid);
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      const family = reason.includes("4") ? 4 : 6;
      return !networks.some((network) => network.family === family && !isLinkLocalNexthop(network));
    },
    because: ({ reason, decidedBy }) =>
      `port ${decidedBy?.name} has no ${reason.includes("4") ? "IPv4" : "IPv6"} address to use as the next hop`,
    fix: ({ decidedBy }, { name }) => [
      nbctlFix(name, ["add", "Logical_Router_Port", decidedBy?.name ?? "", "networks", "ADDRESS"], {
        placeholders: ["ADDRESS"],
      }),
    ],
  }),
});
