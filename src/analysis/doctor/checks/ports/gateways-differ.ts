import { defineCheck } from "#analysis/doctor/model/check";
import { findPathRouter } from "#analysis/paths/path-routers";
import { listEnds } from "#analysis/paths/paths";
import { isMeantToReach, servesHub } from "#deployment/domains/tenant-intent";

export const gatewaysDiffer = defineCheck({
  code: "IC0428",
  name: "gateways-differ",
  subject: "tenant",
  severity: "warning",
  title: "two routers of one zone cannot reach each other, because their gateways differ",
  requires: [],
  // Ports rotate over the gateways to share the load, so only a hub's service shows that a local path is needed.
  needsLocalPath(deployment, paths) {
    const [from, to] = listEnds(paths).map((end) => findPathRouter(deployment, end, paths.transits));
    if (from === undefined || to === undefined || !isMeantToReach(deployment, from, to)) return false;
    return paths.transits.some((name) => [from, to].some((router) => servesHub(deployment, router, name)));
  },
  inChange: { excuse: ({ severity }) => (severity === "error" ? null : "warn"), isToleratedInDrain: true },
  // Only a path reveals the fault.
  find: () => [],
});
