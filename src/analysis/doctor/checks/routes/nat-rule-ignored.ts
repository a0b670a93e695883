import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import { hasGatewayChassis, joinKey, listNatPorts, listRouterPorts, routerRef } from "#core/model/index";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

/** A transit port is usually a router's second gateway port, which changes where NAT rules apply. */
export const natRuleIgnored = defineCheck({
  code: "IC0623",
  name: "nat-rule-ignored",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd ignores a NAT rule of a router with several gateway ports",
  requires: [],
  inChange: { validation: "local-harm", find: findStoppedRules },
  *findIn({ name: zone, view }) {
    const hasColumn = view.has("nb", "NAT", "gateway_port");
    for (const router of view.nb.Logical_Router) {
      if (router.nat.length === 0 || isGatewayRouter(router)) continue;
      const ports = listRouterPorts(view, router);
      const gatewayPorts = ports.filter(hasGatewayChassis);
      const transitPorts = listInterconnectionPorts(view, router);
      if (gatewayPorts.length < 2 || transitPorts.length === 0) continue;
      for (const rule of view.nb.NAT.follow(router.nat)) {
        if (hasColumn && listNatPorts(router, ports, rule).length > 0) continue;
        const reason = !hasColumn
          ? "OVN before 22.06 does not support NAT on a router with several gateway ports"
          : describeGatewayPortFault(rule.gateway_port);
        const row = { database: "nb", table: "NAT", uuid: rule._uuid, name: rule.external_ip } as const;
        yield {
          zone,
          text: `ovn-northd ignores ${rule.type} ${rule.external_ip} for ${rule.logical_ip} on router ${router.name}: ${reason}`,
          rows: [row, routerRef(router)],
          fix: [showRowFix(zone, row), traceFix()],
        };
      }
    }
  },
});

function describeGatewayPortFault(gatewayPort: string | null): string {
  return gatewayPort === null
    ? "the router has several gateway ports, and the rule has no gateway_port"
    : "the rule's gateway_port is not a gateway port of the router";
}

function* findStoppedRules({ after, diff }: SimulatedChange): Iterable<ChangeFinding> {
  // A rule keeps applying at a port that the change attaches to a transit switch.
  const kept = new Set(
    [...diff.added.values()].map(({ uuid = "", location = "" }) => joinKey(uuid, location)),
  );
  for (const { kind, zone, router, name, transitSwitch, uuid = "", location = "" } of diff.removed.values()) {
    const rule = kind === "nat" ? after.loadedZones.get(zone)?.view.nb.NAT.get(uuid) : undefined;
    if (rule === undefined || transitSwitch !== undefined || kept.has(joinKey(uuid, location))) continue;
    yield {
      zone,
      severity: "error",
      text: `router ${router} would stop applying NAT rule ${name}`,
      rows: [{ database: "nb", table: "NAT", uuid, name: rule.external_ip }],
      hints: ["set gateway_port on the NAT rule"],
    };
  }
}
