import { defineCheck } from "#analysis/doctor/framework/check";
import { nbctlFix } from "#analysis/fixes/fixes";
import { isGatewayRouter } from "#core/model/chassis";
import { hasGatewayChassis, listNatPorts, listRouterPorts, routerRef } from "#core/model/index";
import type { LogicalRouterPort, NAT } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { listInterconnectionPorts } from "#deployment/resolved-ports";

/** A transit port is usually a router's second gateway port, which changes where NAT rules apply. */
export const natRuleIgnored = defineCheck({
  code: "IC0623",
  name: "nat-rule-ignored",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd ignores a NAT rule of a router with several gateway ports",
  validation: "local-harm",
  *findIn({ name: zone, view }) {
    const hasColumn = view.has("nb", "NAT", "gateway_port");
    for (const router of view.nb.Logical_Router) {
      if (router.nat.length === 0 || isGatewayRouter(router)) continue;
      const ports = listRouterPorts(view, router);
      const gatewayPorts = ports.filter(hasGatewayChassis);
      const transitPorts = listInterconnectionPorts(view, router);
      if (gatewayPorts.length < 2 || transitPorts.length === 0) continue;
      const externalPorts = gatewayPorts.filter((port) => !transitPorts.includes(port));
      for (const rule of view.nb.NAT.follow(router.nat)) {
        if (hasColumn && listNatPorts(router, ports, rule).length > 0) continue;
        const reason = !hasColumn
          ? "OVN before 22.06 does not support NAT on a router with several gateway ports"
          : rule.gateway_port === null
            ? "the router has several gateway ports, and the rule has no gateway_port"
            : "the rule's gateway_port is not a gateway port of the router";
        yield {
          zone,
          text: `ovn-northd ignores ${rule.type} ${rule.external_ip} for ${rule.logical_ip} on router ${router.name}: ${reason}`,
          rows: [
            { database: "nb", table: "NAT", uuid: rule._uuid, name: rule.external_ip },
            routerRef(router),
          ],
          fix: hasColumn ? [setGatewayPortFix(zone, rule, externalPorts)] : [],
        };
      }
    }
  },
});

function setGatewayPortFix(zone: string, rule: NAT, externalPorts: readonly LogicalRouterPort[]): Fix {
  const name = externalPorts.length === 1 ? externalPorts[0]?.name : undefined;
  const getPort = ["--", "--id=@port", "get", "Logical_Router_Port", name ?? "PORT"];
  const fix = nbctlFix(zone, [...getPort, "--", "set", "NAT", rule._uuid, "gateway_port=@port"]);
  return name === undefined
    ? { ...fix, placeholders: ["PORT"] }
    : { ...fix, condition: `the rule should apply to traffic through ${name}` };
}
