import { FIRST_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { switchPortRef } from "#core/model/index";
import { findGatewayFault, findRouterLinkFault } from "#core/model/routing/router-link-faults";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import type { Plan } from "#core/sync/plan/index";
import { prefixWithZone } from "../shared/diagnostics.ts";

/**
 * Reports the first configuration problem of a local port. Further problems are not reported, because they
 * may be caused by the first problem.
 */
export function reportPortMisconfiguration(
  view: ZoneView,
  plan: Plan,
  port: LogicalSwitchPort,
  southbound: PortBinding | undefined,
): void {
  if (plan.finding === null || port.type !== "router") return;
  const zone = { name: view.identity.name ?? "", view };
  const subject = switchPortRef(port);
  const unlinked = findRouterLinkFault(zone, port);
  if (unlinked !== null) {
    const reason = ROUTER_PORT_OPTION.has(port) ? "router-port-missing" : "no-router-port";
    plan.finding(prefixWithZone(view, { reason, text: unlinked.text, subject }));
  }
  const routerPort = findPeerRouterPort(view, port);
  const fault = routerPort && findGatewayFault(zone, routerPort, southbound !== undefined);
  if (fault == null) return;
  const { cause: reason, text: summary, row: decidedBy } = fault;
  const advice = {
    "no-southbound-port-binding": "check that ovn-northd is running",
    "gateway-router": null,
    "no-gateway-chassis": `ovn-nbctl lrp-set-gateway-chassis ${decidedBy.name} <CHASSIS> ${FIRST_GATEWAY_PRIORITY}`,
    "gateway-not-bound": "check that the chassis are running (ovn-sbctl show)",
    "gateway-not-interconn":
      "on that chassis, run ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true",
  }[reason];
  const text = advice === null ? summary : `${summary}: ${advice}`;
  plan.finding(prefixWithZone(view, { reason, text, summary, subject, decidedBy }));
}
