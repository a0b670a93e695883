/** Decides whether the `port-bindings` reconciler registers a port in IC-SB, and reports the reason if it does not. */

import type { ReasonCode, ZoneView } from "#core/model/index";
import {
  findLocalRouterIds,
  findSwitchForTransitSwitch,
  findTransitSwitchOfPort,
  icPortRef,
  isIcNbManagedPort,
  switchPortRef,
  switchRef,
} from "#core/model/index";
import type { PortBinding as IcPortBinding } from "#core/schema/ic-sb";
import {
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Plan } from "#core/sync/plan/index";
import { updateRow } from "#core/sync/plan/index";
import { prefixWithZone, reportReclaimedRow } from "../shared/diagnostics.ts";
import { reportPortMisconfiguration } from "./port-misconfiguration.ts";
import { planRemotePort, warnPortNameTaken } from "./remote-ports.ts";

const LOCAL_PORT_TYPES = new Set(["router", "switch"]);

/** A local port that belongs in IC-SB. */
export interface AdmittedPort {
  readonly port: LogicalSwitchPort;
  readonly transitSwitch: string;
  readonly southbound: PortBinding;
  /** The port's current row in IC-SB. */
  readonly binding: IcPortBinding | undefined;
  /** The tunnel key for a new row; null if `binding` stays. */
  readonly newKey: number | null;
}

/** Returns the local port to register under a name. If there is none, plans the rows of that name and returns null. */
export function admitPort(view: ControllerView, plan: Plan, name: string): AdmittedPort | null {
  if (view.zone === null) return null;
  if (view.pendingPorts.has(name)) {
    plan.waitForRows();
    return null;
  }
  const port = view.nbIndexes.switchPortByName.get(name);
  const binding = view.icSbIndexes.portByName.get(name);
  const transitSwitch = port && findTransitSwitchOfPort(view, port);
  const isLocal = port !== undefined && transitSwitch !== undefined && LOCAL_PORT_TYPES.has(port.type);
  if (isIcNbManagedPort(view, name, binding)) {
    if (port === undefined || TRANSIT_SWITCH_PORT_OPTION.has(port)) return null;
    if (view.icNbIndexes.transitSwitchPortByName.has(name)) return null;
    if (isLocal)
      warnPortNameTaken(
        plan,
        switchPortRef(port),
        `port ${name} has the name of a transit router port: rename one of them`,
      );
    // Another zone can change the type of an imported port. The switch port must not remain, because it would
    // no longer be subject to the guards.
    planRemotePort(view, plan, { port, transitSwitch: undefined }, undefined);
    return null;
  }
  if (TRANSIT_SWITCH_PORT_OPTION.has(port)) {
    // The port was deleted from IC-NB. Delete only the IC-SB binding here, because the transit-switch-ports
    // reconciler deletes the NB switch port.
    if (binding?.availability_zone === view.zone)
      deleteBinding(plan, binding, `port-bindings: no IC-NB Transit_Switch_Port ${name}`);
    return null;
  }
  if (isLocal) return admitLocalPort(view, plan, port, transitSwitch, binding);
  if (port !== undefined) explainIgnoredPort(view, plan, port);
  const foreign = binding !== undefined && binding.availability_zone !== view.zone;
  if (!foreign)
    deleteBinding(plan, binding, `port-bindings: no local port ${name} on ${binding?.transit_switch}`);
  planRemotePort(view, plan, { port, transitSwitch }, foreign ? binding : undefined);
  return null;
}

/** Explains why a port that names a router port is not a local port of its transit switch. */
function explainIgnoredPort(view: ZoneView, plan: Plan, port: LogicalSwitchPort): void {
  if (plan.explain === null || port.type === "remote" || !ROUTER_PORT_OPTION.has(port)) return;
  const ls = view.nbIndexes.switchByPort.get(port._uuid);
  const transitSwitch = TRANSIT_SWITCH_KEY.get(ls);
  if (transitSwitch === undefined || !view.icNbIndexes.transitSwitchByName.has(transitSwitch)) return;
  const chosen = findSwitchForTransitSwitch(view, transitSwitch);
  const common = { text: `port ${port.name} is not registered in IC-SB`, subject: switchPortRef(port) };
  plan.explain(
    chosen === undefined || chosen === ls
      ? { ...common, reason: "port-type-not-exchanged" }
      : { ...common, reason: "duplicate-transit-marker", decidedBy: switchRef(chosen) },
  );
}

function admitLocalPort(
  view: ControllerView,
  plan: Plan,
  port: LogicalSwitchPort,
  transitSwitch: string,
  binding: IcPortBinding | undefined,
): AdmittedPort | null {
  const subject = switchPortRef(port);
  if (binding !== undefined && !view.isOwnRow(binding)) {
    // A port with a local router is registered under this zone's former name. The availability zone reconciler
    // reports that problem.
    if (findLocalRouterIds(view, binding).length > 0) return null;
    const owner = view.icSb.Availability_Zone.get(binding.availability_zone);
    const other = owner === undefined ? "another zone" : `zone ${owner.name}`;
    warnPortNameTaken(
      plan,
      subject,
      `port ${port.name} is not registered, because ${other} already has a port with this name: rename the port`,
    );
    return null;
  }
  if (binding !== undefined && view.isReassigned(binding))
    reportReclaimedRow(
      view,
      plan,
      icPortRef(binding),
      binding,
      `the port is on ${transitSwitch} in this zone`,
    );
  if (WITHDRAWN_KEY.has(port)) {
    const text = `port ${port.name} is withdrawn, because it belongs to a deleted transit switch with the name ${transitSwitch}`;
    const diagnostic = prefixWithZone(view, { reason: "port-withdrawn", text, subject });
    plan.finding?.(diagnostic);
    plan.explain?.(diagnostic);
    const why = `port-bindings: ${text}`;
    deleteBinding(plan, binding, why);
    // IC-SB may give the tunnel key to another port, and ovn-northd honors only one request for a key.
    const mapKeys = { options: { [TUNNEL_KEY_OPTION.name]: null } };
    updateRow(view, plan, "nb", "Logical_Switch_Port", port, { columns: {}, mapKeys, why });
    return null;
  }
  const southbound = view.sbIndexes.portByName.get(port.name);
  reportPortMisconfiguration(view, plan, port, southbound);
  const unusable = checkSbBinding(view, port, southbound);
  if (southbound === undefined || unusable !== null) {
    const text = `port ${port.name} is not registered in IC-SB`;
    plan.explain?.({ reason: unusable ?? "no-port-binding", text, subject });
    deleteBinding(plan, binding, `port-bindings: ${port.name}: ${unusable}`);
    return null;
  }
  const admitted = { port, transitSwitch, southbound, binding };
  if (binding?.transit_switch === transitSwitch) return { ...admitted, newKey: null };
  const newKey = plan.tunnelKeys.allocatePortKey(transitSwitch, port.name, port.options);
  if (newKey !== null) return { ...admitted, newKey };
  const text = `port ${port.name}: no free tunnel key on ${transitSwitch}`;
  plan.warn({ reason: "no-free-tunnel-key", text, subject });
  return null;
}

function checkSbBinding(
  view: ZoneView,
  port: LogicalSwitchPort,
  southbound: PortBinding | undefined,
): ReasonCode | null {
  if (southbound === undefined) return "no-southbound-port-binding";
  const needsRouterPort = port.type === "router" && !view.has("icSb", "Port_Binding", "type");
  return needsRouterPort && !ROUTER_PORT_OPTION.has(port) ? "no-router-port" : null;
}

function deleteBinding(plan: Plan, binding: IcPortBinding | undefined, why: string): void {
  if (binding !== undefined) plan.delete("icSb", "Port_Binding", binding, { why });
}
