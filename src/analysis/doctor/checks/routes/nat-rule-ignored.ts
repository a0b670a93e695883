import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import { listGatewayPorts, listNatPorts, listRouterPorts, routerRef } from "#core/model/index";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

/** A transit port is usually a router's second gateway port, which changes where NAT rules apply. */
export const natRuleIgnored = defineCheck({
  code: "IC0623",
  name: "nat-rule-ignored",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd ignores a NAT rule of a router with several gateway ports",
  requires: [],
  inChange: { validation: "local-harm" },
  *findIn({ name: zone, view }) {
    const hasColumn = view.has("nb", "NAT", "gateway_port");
    for (const router of view.nb.Logical_Router) {
      if (router.nat.length === 0 || isGatewayRouter(router)) continue;
      const ports = listRouterPorts(view, router);
      if (listGatewayPorts(view, router).length < 2 || listInterconnectionPorts(view, router).length === 0)
        continue;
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
          faults: [createFaultId("not-translated", zone, rule._uuid)],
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
