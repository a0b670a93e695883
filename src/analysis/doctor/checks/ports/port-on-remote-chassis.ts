import { defineCheck } from "#analysis/doctor/model/check";
import { addCondition, nbctlFix, uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { replaceGatewaysFixes } from "#analysis/fixes/gateway-fixes";
import { setKey } from "#analysis/fixes/nb-writes";
import { findRedirectChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import { listAssignedGateways } from "#core/model/gateways/gateways";
import { isLocalChassis, listRouterPorts, routerPortRef, routerRef } from "#core/model/index";
import { ROUTER_CHASSIS_OPTION } from "#core/schema/keys/index";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

/** Other zones' gateways appear as chassis in this zone's SB, so a CMS can select them by mistake. */
export const portOnRemoteChassis = defineCheck({
  code: "IC0417",
  name: "port-on-remote-chassis",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "a local router or router port is scheduled on a chassis of another zone",
  requires: [],
  *findIn(zone) {
    const { name, view } = zone;
    const isRemote = (chassis: string) =>
      view.sbIndexes.chassisByName.has(chassis) && !isLocalChassis(view, chassis);
    for (const router of view.nb.Logical_Router) {
      const pinned = getPinnedChassis(router);
      if (pinned !== null && isRemote(pinned)) {
        const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
        const write = setKey("Logical_Router", record, "options", ROUTER_CHASSIS_OPTION.name, "CHASSIS");
        yield {
          zone: name,
          text: `gateway router ${router.name} is scheduled on chassis ${pinned}, which belongs to another zone`,
          rows: [routerRef(router)],
          key: [routerRef(router), pinned],
          fix: [nbctlFix(name, [write], { placeholders: ["CHASSIS"] })],
        };
      }
      for (const port of listRouterPorts(view, router)) {
        const gateways = listAssignedGateways(view, port).map(({ chassis }) => chassis);
        const remote = gateways.filter(isRemote);
        // Transit ports are reported by check IC0415.
        if (remote.length === 0 || listInterconnectionPorts(view, router).includes(port)) continue;
        const active = findRedirectChassis(view, port.name);
        const isClaimed = active !== undefined && isLocalChassis(view, active.name);
        const hasLocal = gateways.some((chassis) => isLocalChassis(view, chassis));
        const condition = "the CMS does not reschedule the port";
        yield {
          zone: name,
          severity: isClaimed ? "warning" : "error",
          text:
            `port ${port.name} of router ${router.name} is scheduled on a chassis of another zone (${remote.join(", ")})` +
            (isClaimed ? "" : ", and no local chassis has claimed it"),
          rows: [routerPortRef(port)],
          key: [routerPortRef(port), ...remote.toSorted()],
          fix: replaceGatewaysFixes(zone, port, remote, hasLocal).map((fix) => addCondition(fix, condition)),
        };
      }
    }
  },
});
