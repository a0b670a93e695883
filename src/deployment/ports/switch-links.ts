/**
 * Follows layer 2 from one switch to others, through ports of type `switch` and across transit switches
 * (ovn-nb(5), Logical_Switch_Port.type, since OVN 25.03).
 */
import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import {
  findPeerSwitchPort,
  findPortSwitch,
  findPortsByAddressKey,
  listSwitchPorts,
} from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { TRANSIT_SWITCH_KEY, TRANSIT_SWITCH_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { DeploymentState } from "../state/deployment-state.ts";
import { findView } from "../state/deployment-state.ts";
import { findPortOwner } from "./resolved-ports.ts";

/** A switch that receives the frames that another switch floods. */
export interface LinkedSwitch {
  readonly view: ZoneView;
  readonly ls: LogicalSwitch;
  /** The port of the first switch that leads here; undefined for the first switch itself. */
  readonly via?: LogicalSwitchPort;
  /** The port through which the frames enter; undefined for the first switch. */
  readonly entry?: LogicalSwitchPort;
}

/** A switch port and the zone whose NB contains it. */
export interface ZoneSwitchPort {
  readonly view: ZoneView;
  readonly port: LogicalSwitchPort;
}

/**
 * Lists the ports that can lead to other addresses than their own. The list omits the ports of the zone's routers,
 * because a provider switch has one for each tenant.
 */
export const listPortsToOtherAddresses = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).filter(({ type, addresses }) =>
    type === "" ? addresses.includes("unknown") : type !== "router",
  ),
);

/**
 * Yields a switch, and then the switches that it reaches without a router, nearest first. Zones that were not read
 * are omitted. So are the other zones' copies of a transit switch, because a frame from a tunnel goes directly to
 * its output port.
 */
export function* walkLinkedSwitches(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
): Generator<LinkedSwitch, void, void> {
  const reached = new Map<LogicalSwitch, LinkedSwitch>([[ls, { view, ls }]]);
  // The loop also visits the switches that it adds.
  for (const current of reached.values()) {
    yield current;
    for (const port of listPortsToOtherAddresses(current.view, current.ls)) {
      // A switch floods a frame to a remote port only if that port has the address `unknown`.
      const leadsToSwitch =
        port.type === "switch" || (port.type === "remote" && port.addresses.includes("unknown"));
      const own =
        leadsToSwitch && port !== current.entry
          ? findOriginalPort(deployment, current.view, port)
          : undefined;
      const entry = own && findPeerSwitchPort(own.view, own.port);
      const next = own && entry && findPortSwitch(own.view, entry);
      if (own !== undefined && entry !== undefined && next !== undefined && !reached.has(next))
        reached.set(next, { view: own.view, ls: next, via: current.via ?? port, entry });
    }
  }
}

/**
 * Returns a port itself, or for a remote port, the port that it stands for. Returns undefined if the zone that
 * owns the port was not read or no longer has the port.
 */
export function findOriginalPort(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalSwitchPort,
): ZoneSwitchPort | undefined {
  if (port.type !== "remote") return { view, port };
  const owner = findView(findPortOwner(deployment, port.name));
  const own = owner?.nbIndexes.switchPortByName.get(port.name);
  return owner === undefined || own === undefined || own.type === "remote"
    ? undefined
    : { view: owner, port: own };
}

/** Checks whether a port is a VM's, and was not created from a Transit_Switch_Port. */
export function isUndeclaredVmPort(port: LogicalSwitchPort): boolean {
  return port.type === "" && !TRANSIT_SWITCH_PORT_OPTION.has(port);
}

/**
 * Finds a VM port that has an address and that another zone has added to its copy of a linked transit switch. The
 * controllers do not register such a port in IC-SB, so only its own zone can reach it.
 */
export function findUnregisteredVmPort(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
): { readonly zone: string; readonly transit: string; readonly port: LogicalSwitchPort } | undefined {
  for (const linked of walkLinkedSwitches(deployment, view, ls)) {
    const transit = TRANSIT_SWITCH_KEY.get(linked.ls);
    if (transit === undefined) continue;
    for (const { name: zone, view: other } of deployment.loadedZones.values()) {
      if (other === linked.view) continue;
      const port = findPortsByAddressKey(other, formatAddress(address)).find(
        (candidate) =>
          isUndeclaredVmPort(candidate) &&
          TRANSIT_SWITCH_KEY.get(findPortSwitch(other, candidate)) === transit,
      );
      if (port !== undefined) return { zone, transit, port };
    }
  }
  return undefined;
}
