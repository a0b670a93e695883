/** Makes a trace's verdict unknown when the path depends on a setting that the simulation does not cover. */

import { isSequentialUuid } from "ovsdb-client-ts/internal";
import { hasStatefulAcls } from "#analysis/routing/switch-acls";
import { findPortOfUnknownType, findUnknownValue } from "#analysis/routing/unknown-values";
import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import type { Fault } from "#core/model/diagnostics/faults";
import { findBoundChassis } from "#core/model/gateways/chassis";
import type { DecidingRow, RowRef, ZoneView } from "#core/model/index";
import { memoizePerPass, nbGlobalRef, routerPortRef, switchPortRef, switchRef } from "#core/model/index";
import type { NorthdBehavior } from "#core/model/releases/releases";
import { detectNorthdRelease, hasBehavior, isNewerThanTable } from "#core/model/releases/releases";
import { findStaticNeighbor } from "#core/model/routing/next-hops";
import { isKnownPortType } from "#core/model/tables/enumerations";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { prefixContains } from "#core/net/prefix";
import type { SettingScope } from "#core/schema/forwarding-settings";
import { listUnsupportedSettings } from "#core/schema/forwarding-settings";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { findMistypedSwitchPort } from "#deployment/domains/former-switches";
import { listNetworkOverlaps } from "#deployment/domains/network-overlaps";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle, recordRowUse } from "../state/trace-state.ts";

/**
 * Records that the rest of the path is uncertain. Any problem found later on the path is also treated as
 * uncertain.
 */
export function reportUnsupported(
  trace: TraceState,
  row: DecidingRow,
  text: string,
  zone = trace.zone.name,
): TraceState {
  return { ...addObstacle(trace, { cause: "unsupported", zone, text, row, certain: false }), isGuess: true };
}

/**
 * Marks the trace result as unknown, unless the zone's OVN release is known to generate the newer logical
 * flows.
 */
export function requireBehavior(
  trace: TraceState,
  behavior: NorthdBehavior,
  row: RowRef,
  text: string,
): TraceState {
  if (hasBehavior(trace.zone.view, behavior)) return trace;
  const { release, certain } = detectNorthdRelease(trace.zone.view);
  return reportUnsupported(
    trace,
    row,
    `${text} with ${certain ? `ovn-northd ${release}` : "this ovn-northd"}`,
  );
}

/** Checks that a zone's release applies the NAT rules and load balancers of a router or switch as simulated. */
export function checkTranslationRelease(trace: TraceState, row: RowRef): TraceState {
  const text = `trace does not simulate the address translation of ${row.table} ${row.name}`;
  return requireBehavior(trace, "simulated-translation", row, text);
}

const listSettings = memoizePerPass((view: ZoneView, table: string, contents: object) =>
  listUnsupportedSettings(table, contents).filter(({ isKnown }) => isKnown || isNewerThanTable(view)),
);

/**
 * Checks the columns and options of an NB row on the packet's path.
 * @param contents the row that `row` refers to
 * @param scope the condition that the caller has established for the packet
 */
export function checkSettings(
  trace: TraceState,
  row: RowRef,
  contents: object | undefined,
  scope: SettingScope = "row",
): TraceState {
  if (contents === undefined) return trace;
  let checked = recordRowUse(trace, row);
  for (const setting of listSettings(trace.zone.view, row.table, contents)) {
    if (setting.scope !== scope) continue;
    const text = `trace does not simulate ${setting.text} of ${row.table} ${row.name}`;
    if (setting.preservesRequest && !checked.packet.isReply)
      checked = addObstacle(checked, { cause: "unsupported", text, row, certain: false });
    else checked = reportUnsupported(checked, row, text);
  }
  return checked;
}

/** Checks the enumerated columns in the rules of a switch or router. */
export function checkEnumerations(trace: TraceState, owner: LogicalSwitch | LogicalRouter): TraceState {
  const found = findUnknownValue(trace.zone.view, owner);
  if (found === null) return trace;
  const { row, setting } = found;
  return reportUnsupported(trace, row, `trace does not simulate ${setting} of ${row.table} ${row.name}`);
}

/** Checks the type of a port on the packet's path. A set of packets can use any port of the switch. */
export function checkPortType(trace: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  const used = trace.packet.header === undefined ? port : findPortOfUnknownType(trace.zone.view, ls);
  return reportUnknownType(trace, used);
}

/** Checks a router port without a switch. In a newer release, a switch port of an unknown type may connect it. */
export function checkRouterLinkType(trace: TraceState, port: LogicalRouterPort): TraceState {
  const { view } = trace.zone;
  return isNewerThanTable(view) ? reportUnknownType(trace, findMistypedSwitchPort(view, port)) : trace;
}

function reportUnknownType(trace: TraceState, used: LogicalSwitchPort | undefined): TraceState {
  if (used === undefined || isKnownPortType(used.type)) return trace;
  return reportUnsupported(
    trace,
    switchPortRef(used),
    `trace does not simulate type=${used.type} of port ${used.name}`,
  );
}

/** Checks the settings of a router or switch, and those of its zone. */
export function checkDatapathSettings(
  trace: TraceState,
  row: RowRef,
  contents: object,
  scope: SettingScope,
): TraceState {
  const { view } = trace.zone;
  const inZone = checkSettings(trace, nbGlobalRef(view), view.nb.NB_Global.first(), scope);
  return checkSettings(inZone, row, contents, scope);
}

/** Checks the settings with which a switch can resolve an address that none of its ports has. */
export function checkProxySettings(trace: TraceState, ls: LogicalSwitch): TraceState {
  let checked = checkSettings(trace, switchRef(ls), ls, "unresolved-nexthop");
  for (const port of listSwitchPorts(trace.zone.view, ls))
    if (port.type === "router")
      checked = checkSettings(checked, switchPortRef(port), port, "unresolved-nexthop");
  return checked;
}

/**
 * Checks the settings that can stop the ARP request or neighbor solicitation for a next hop behind `port`. Only the
 * sending zone's copy of a transit switch has this effect (observed in 26.03.1 and 26.09.0).
 */
export function checkDiscoverySettings(
  trace: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
): TraceState {
  const { view } = trace.zone;
  if (findStaticNeighbor(view, ls, nexthop) !== undefined) return trace;
  const checked = checkSettings(trace, switchPortRef(port), port, "dynamic-nexthop");
  const isAffected =
    nexthop.family === 6 &&
    TRANSIT_SWITCH_KEY.has(ls) &&
    hasBehavior(view, "limited-broadcast-stops-discovery");
  return isAffected ? checkSettings(checked, switchRef(ls), ls, "transit-discovery") : checked;
}

/** Checks a reply at a port of type `switch`. On 25.03.0, its loss depends on the protocol, direction and chassis. */
export function checkSwitchLink(trace: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  if (port.type !== "switch" || !trace.packet.isReply || !hasStatefulAcls(trace.zone.view, ls)) return trace;
  const text = `stateful ACLs on ${ls.name} may drop the reply at port ${port.name} of type switch`;
  return requireBehavior(trace, "untracked-switch-ports", switchRef(ls), text);
}

/** Checks a next hop that the networks of two links contain. The choice of ovn-northd is not always predictable. */
export function checkOutputPort(trace: TraceState, router: LogicalRouter, nexthop: Address): TraceState {
  const overlaps = listNetworkOverlaps(trace.zone.view, router);
  const found = overlaps.find(({ inner }) => prefixContains(inner.prefix, nexthop));
  if (found === undefined) return trace;
  const text = `${found.text}, so the output port is not predictable`;
  const row = routerPortRef(found.transit.port);
  // A port that a plan creates gets its real UUID only from the server.
  const isPlanned = [found.transit, found.other].some(({ port }) => isSequentialUuid(port._uuid));
  return isPlanned
    ? reportUnsupported(trace, row, text)
    : requireBehavior(trace, "output-port-by-uuid", row, text);
}

/** Reports a virtual port that no VM has claimed. A VM may still claim it by answering the router's ARP request. */
export function checkVirtualPort(trace: TraceState, port: LogicalSwitchPort): TraceState {
  if (port.type !== "virtual" || findBoundChassis(trace.zone.view, port.name) !== undefined) return trace;
  return reportUnsupported(trace, switchPortRef(port), `virtual port ${port.name} is not claimed by any VM`);
}

/**
 * Checks whether a fault stops a router's only port to other zones, so that no setting can bypass it. The
 * obstacle of a request is then certain even after a setting that is not simulated. For replies, see
 * `isolatesClient`.
 */
export function isolatesRouter({ loadedZones }: DeploymentState, { cause, zone, row }: Fault): boolean {
  const view = loadedZones.get(zone)?.view;
  if (!view || row === undefined || !isInCategory(cause, "no-gateway", "disabled-port")) return false;
  const link = view.nb.Logical_Switch_Port.get(row.uuid);
  const uuid = (link && findPeerRouterPort(view, link)?._uuid) ?? row.uuid;
  const router = view.nbIndexes.routerByPort.get(uuid);
  const ports = router === undefined ? [] : listInterconnectionPorts(view, router);
  return ports.length === 1 && ports[0]?._uuid === uuid;
}
