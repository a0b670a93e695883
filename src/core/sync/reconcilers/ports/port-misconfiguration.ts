/**
 * Detects common mistakes in the configuration of transit ports. A port with such a mistake is registered
 * successfully but does not forward traffic.
 */
import { findRedirectBinding } from "#core/deployment/chassis";
import type { ReasonCode, ZoneView } from "#core/model/index";
import { isTrue, routerPortRef, switchPortRef } from "#core/model/index";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import type { Plan } from "#core/sync/plan/index";
import { prefixWithZone } from "../shared/diagnostics.ts";

interface Misconfiguration {
  readonly reason: ReasonCode;
  readonly text: string;
  /** The suggested fix. */
  readonly advice?: string;
}

/** A problem that makes a router port unreachable from other zones. */
interface GatewayMisconfiguration extends Misconfiguration {
  readonly reason:
    | "no-southbound-port-binding"
    | "gateway-router"
    | "no-gateway-chassis"
    | "gateway-not-bound"
    | "gateway-not-interconn";
}

/**
 * Reports the first configuration problem of a local port. Further problems are not reported, because they
 * may be caused by the first problem.
 */
export function reportPortMisconfiguration(
  view: ZoneView,
  plan: Plan,
  port: LogicalSwitchPort,
  transitSwitch: string,
  southbound: PortBinding | undefined,
): void {
  if (plan.finding === null || port.type !== "router") return;
  const name = port.options.get("router-port");
  const routerPort = name === undefined ? undefined : view.nbIndexes.routerPortByName.get(name);
  const misconfiguration =
    routerPort === undefined
      ? describeMissingRouterPort(name)
      : findGatewayMisconfiguration(view, routerPort, southbound !== undefined);
  if (misconfiguration === null) return;
  const where = routerPort === undefined ? `port ${port.name}` : describeRouterPort(view, routerPort);
  const { reason, text, advice } = misconfiguration;
  const summary = `${where} on ${transitSwitch}: ${text}`;
  plan.finding(
    prefixWithZone(view, {
      reason,
      text: advice === undefined ? summary : `${summary}: ${advice}`,
      summary,
      subject: switchPortRef(port),
      ...(routerPort === undefined ? {} : { decidedBy: routerPortRef(routerPort) }),
    }),
  );
}

function describeRouterPort(view: ZoneView, routerPort: LogicalRouterPort): string {
  const router = view.nbIndexes.routerByPort.get(routerPort._uuid)?.name ?? "?";
  return `port ${routerPort.name} of router ${router}`;
}

function describeMissingRouterPort(name: string | undefined): Misconfiguration {
  return name === undefined
    ? { reason: "no-router-port", text: "options:router-port is not set" }
    : {
        reason: "router-port-missing",
        text: `options:router-port is ${name}, but that router port does not exist`,
      };
}

/**
 * Returns the first gateway problem of a router port, or null.
 *
 * @param bound whether the peer switch port has an SB Port_Binding
 */
export function findGatewayMisconfiguration(
  view: ZoneView,
  routerPort: LogicalRouterPort,
  bound: boolean,
): GatewayMisconfiguration | null {
  const { name } = routerPort;
  if (!bound)
    return {
      reason: "no-southbound-port-binding",
      text: "no SB Port_Binding",
      advice: "check that ovn-northd is running",
    };
  const router = view.nbIndexes.routerByPort.get(routerPort._uuid);
  // northd omits all ports of a disabled router, regardless of their gateways.
  if (router?.enabled === false) return null;
  if (router?.options.has("chassis") === true)
    return {
      reason: "gateway-router",
      text: "unreachable from other zones: ports of a gateway router (options:chassis) cannot have gateway chassis",
    };
  const gateway = findRedirectBinding(view, name);
  if (gateway === undefined)
    return {
      reason: "no-gateway-chassis",
      text: "no gateway chassis, so other zones cannot reach it",
      advice: `ovn-nbctl lrp-set-gateway-chassis ${name} CHASSIS`,
    };
  const chassis = gateway.chassis === null ? undefined : view.sb.Chassis.get(gateway.chassis);
  if (chassis === undefined)
    return {
      reason: "gateway-not-bound",
      text: "not claimed by any gateway chassis, so other zones cannot reach it",
      advice: "check that the chassis are running (ovn-sbctl show)",
    };
  if (isTrue(chassis.other_config.get("is-interconn"))) return null;
  return {
    reason: "gateway-not-interconn",
    text: `gateway chassis ${chassis.name} is not enabled for interconnection`,
    advice: "on that chassis, run ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true",
  };
}
