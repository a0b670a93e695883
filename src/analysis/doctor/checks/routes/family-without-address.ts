import type { RejectionGroup } from "#analysis/doctor/dry-run/zone-dry-run";
import { buildAddressFix, buildNetworkWrites } from "#analysis/doctor/facts/ports/transit-addresses";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportRejectedRoutes } from "#analysis/doctor/reporting/report-rejected-routes";
import { isLinkLocalNexthop, parsePrefix } from "#core/net/prefix";

const getFamily = ({ reason }: RejectionGroup) => (reason === "no-ipv4-address-on-port" ? 4 : 6);

export const familyWithoutAddress = defineCheck({
  code: "IC0605",
  name: "family-without-address",
  subject: "interconnection",
  severity: "warning",
  degrades: "no-routes",
  confirmedBy: "not-connected",
  title: "a transit switch port has no IPv4 or IPv6 address to use as a route's next hop",
  requires: "inferred-ic",
  findIn: reportRejectedRoutes({
    reasons: ["no-ipv4-address-on-port", "no-ipv6-address-on-port"],
    // The rejection is only temporary if the router port already has a suitable address, because the controller
    // is about to copy that address to IC-SB.
    shouldReport: (group, { view }) => {
      const port = view.nb.Logical_Router_Port.get(group.decidedBy?.uuid);
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      const family = getFamily(group);
      return !networks.some((network) => network.family === family && !isLinkLocalNexthop(network));
    },
    getFamily,
    because: (group) =>
      `port ${group.decidedBy?.name} has no IPv${getFamily(group)} address to use as the next hop`,
    fix: ({ decidedBy }, { name }) => [
      buildAddressFix(name, buildNetworkWrites(decidedBy?.name ?? "", "ADDRESS")),
    ],
  }),
});
