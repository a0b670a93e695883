import { defineCheck } from "#analysis/doctor/model/check";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import { resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import {
  hasGatewayChassis,
  listGatewayPorts,
  listRouterPorts,
  routerPortRef,
  routerRef,
} from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { hasBridgeMapping, listLocalnetPorts } from "#core/model/workloads/switch-ports";
import { NETWORK_NAME_OPTION, RESIDE_ON_GATEWAY_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { formatNameList } from "#core/util/summarize-names";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

/** Reports the VLAN networks whose routing a transit port moves to an unsuitable gateway, or into a tunnel. */
export const vlanRoutingChanged = defineCheck({
  code: "IC0660",
  name: "vlan-routing-changed",
  subject: "tenant",
  severity: "warning",
  title: "a transit port changes how a router's VLAN networks are routed",
  requires: [],
  inChange: { validation: "local-harm" },
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router) {
      const networks = isGatewayRouter(router) ? [] : listCentralizedNetworks(view, router);
      const [first] = networks;
      if (first === undefined) continue;
      const ports = listGatewayPorts(view, router);
      const interconnected = listInterconnectionPorts(view, router);
      const [transitPort] = ports.filter((port) => interconnected.includes(port));
      const uplinks = ports.filter((port) => !interconnected.includes(port));
      // With two uplinks, ovn-northd would ignore the option even without a transit port.
      if (transitPort === undefined || uplinks.length > 1) continue;
      if (ports.length > 1) {
        yield {
          zone,
          text:
            `router ${router.name} has several gateway ports (${formatNameList(ports.map(({ name }) => name).sort())}), ` +
            `so ovn-northd ignores ${RESIDE_ON_GATEWAY_OPTION.name} on port ${first.port.name}, ` +
            "and full-size packets of its VLAN network may be lost in a tunnel",
          rows: [routerRef(router), routerPortRef(first.port)],
          key: [routerRef(router)],
          fix: [],
        };
        continue;
      }
      const { active, candidates } = resolvePortGateways(view, transitPort);
      for (const { chassis: name } of candidates) {
        const chassis = view.sbIndexes.chassisByName.get(name);
        const unmapped =
          chassis &&
          networks.find(({ localnets }) => !localnets.some((own) => hasBridgeMapping(chassis, own)));
        if (unmapped === undefined) continue;
        yield {
          zone,
          text:
            `port ${unmapped.port.name} of router ${router.name} has ${RESIDE_ON_GATEWAY_OPTION.name}, ` +
            `so the gateway of ${transitPort.name} routes its VLAN network, ` +
            `but ${name} has no bridge mapping for "${NETWORK_NAME_OPTION.get(unmapped.localnets[0]) ?? ""}"`,
          rows: [routerRef(router), routerPortRef(unmapped.port)],
          // A change that moves the port to an unmapped standby must count as a new finding.
          key: [routerRef(router), name, ...(name === active ? ["active"] : [])],
          fix: [],
        };
      }
    }
  },
});

/** Lists the ports on which the option can have an effect. Neutron also sets it on uplinks, where it has none. */
function listCentralizedNetworks(view: ZoneView, router: LogicalRouter) {
  return listRouterPorts(view, router)
    .filter((port) => RESIDE_ON_GATEWAY_OPTION.get(port) && !hasGatewayChassis(port))
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .flatMap((port) => {
      const ls = findAttachedSwitch(view, port);
      const localnets = ls === undefined ? [] : listLocalnetPorts(view, ls);
      return localnets.length === 0 ? [] : { port, localnets };
    });
}
