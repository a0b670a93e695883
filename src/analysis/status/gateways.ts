/** Lists the gateways of all zones, and determines whether each transit port can fail over. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline } from "#core/connection/component-liveness";
import {
  describeUnusableChassis,
  describeUnusableGateway,
  listGatewayChassis,
  NOT_REGISTERED,
} from "#core/model/gateways/chassis";
import type { PortGateways } from "#core/model/gateways/gateways";
import {
  listBypassedGateways,
  listOtherGateways,
  omitBypassed,
  predictFailover,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import { hasGatewayChassis } from "#core/model/index";
import type { FaultZone } from "#core/model/routing/router-link-faults";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import type { PortBinding } from "#core/schema/ic-sb";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import { requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { reportProgress } from "#core/util/progress";
import type { Severity } from "#core/util/severity";
import type { Steps } from "#core/util/steps";
import { runSteps } from "#core/util/steps";
import { findDownGateway } from "#deployment/gateways/bypassed-gateways";
import type { GatewayDrainState } from "#deployment/gateways/gateway-drains";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";
import type { StandbyIsolation } from "#deployment/gateways/gateway-isolation";
import { assessGatewayLoss } from "#deployment/gateways/gateway-isolation";
import { listIpsecMismatches } from "#deployment/gateways/ipsec";
import { listMoveFaults } from "#deployment/gateways/move-faults";
import { listOutdatedCopies, listUnpublishedChanges } from "#deployment/gateways/port-copies";
import { findPortTunnelFault } from "#deployment/gateways/tunnel-faults";
import { listActiveGateways } from "#deployment/gateways/tunnel-observations";
import { usesIpsec } from "#deployment/gateways/tunnels";
import {
  describeZoneComponent,
  listFailedComponents,
  listZoneComponents,
} from "#deployment/liveness/zone-components";
import { listDisabledFaults, listPortFaults } from "#deployment/ports/port-faults";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listAttachedZones, listDeclaredPorts, listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import {
  DEPLOYMENT,
  findView,
  isLoaded,
  listPeerZones,
  withMemoizationInSteps,
} from "#deployment/state/deployment-state";
import { listPortPins } from "../fixes/port-pins.ts";
import { describeCause } from "../paths/descriptions.ts";
import type { FailoverLoss, PortFailover } from "../reachability/index.ts";
import { findFailoverLosses } from "../reachability/index.ts";
import { listObservedFaults } from "../trace/index.ts";

/** A chassis that is an interconnection gateway, is assigned to a transit port, or is drained. */
export interface ListedGateway {
  readonly zone: string;
  readonly name: string;
  /** The value is null if neither IC-SB nor the zone's SB has a hostname for the chassis. */
  readonly hostname: string | null;
  readonly encaps: readonly { readonly type: string; readonly ip: string }[];
  /** Whether the gateway's tunnels are configured for IPsec; null if the zone's databases were not read. */
  readonly ipsec: boolean | null;
  /** Why the chassis cannot carry traffic between zones, such as "is not registered in IC-SB". */
  readonly unusableReason: string | null;
  readonly drain: GatewayDrainState | "none" | "unknown";
  /** The state of the gateway's `ovn-controller`; null if the probe did not find the gateway in the zone's SB. */
  readonly liveness: ComponentLiveness | null;
}

/** A port through which a zone is connected to a transit switch or a transit router. */
export interface ListedTransitPort {
  /** The value is null for a transit router port that no zone has bound. */
  readonly zone: string | null;
  /**
   * The name of the corresponding router port, if there is one and NB was read. Otherwise, the port's name in
   * IC-SB.
   */
  readonly name: string;
  /** The name of the transit switch or transit router. */
  readonly transit: string;
  /** The chassis to which the port is bound. This is not always the chassis with the highest priority. */
  readonly active: string | null;
  /** The port's other chassis, highest priority first. The value is null if the zone's NB was not read. */
  readonly standby: readonly string[] | null;
  /**
   * `redundant` means that the port and its paths survive the loss of any one gateway, and `no-failover` means
   * that they do not survive the loss of the active gateway. `down` means that other zones cannot reach the port now,
   * or that the `ovn-controller` of its active gateway is not working. `peer` is a bound port of a zone that is not
   * configured. `unused` is a port whose failover needs a third chassis, and whose router has nothing behind it yet.
   */
  readonly state: "redundant" | "no-failover" | "down" | "unknown" | "peer" | "unused";
  /** The reason for the state. For a redundant port, the text names the gateway that would take over. */
  readonly text: string;
}

/** The result of `listGateways`. The lists are sorted by zone and name. */
export interface GatewayList {
  readonly gateways: readonly ListedGateway[];
  readonly ports: readonly ListedTransitPort[];
  /** The controllers and ovn-northd instances that are not working. Each text names its zone. */
  readonly faults: readonly { readonly zone: string; readonly text: string }[];
}

interface AssessedFailover extends PortFailover {
  readonly isolation: StandbyIsolation;
}

/** A listed port, with the move to its standby if the gateways and processes allow a failover. */
interface AssessedPort {
  readonly row: ListedTransitPort;
  readonly failover: AssessedFailover | null;
}

type PortVerdict = Pick<ListedTransitPort, "state" | "text">;

const ISOLATION_VERDICTS: Record<StandbyIsolation, PortVerdict | null> = {
  none: null,
  unused: { state: "unused", text: "failover needs a third chassis" },
  unknown: { state: "unknown", text: "the HA chassis group in SB is missing or was not read" },
  isolated: { state: "no-failover", text: "the port needs a third gateway, or a VM on a third chassis" },
};

/**
 * Lists the gateways and transit ports of all zones. Uses IC-SB for zones whose databases were not read.
 * The paths are traced, so `deployment` needs the same tables as `tracePacket`.
 *
 * @example for (const { name, active, state } of listGateways(deployment).ports) console.log(name, active, state);
 */
export function listGateways(deployment: DeploymentState): GatewayList {
  requireArguments(arguments, { deployment: DEPLOYMENT });
  const list = runSteps(listGatewaysInSteps(deployment));
  const selection = getTenantSelection(deployment);
  return { ...list, ports: list.ports.filter(({ zone, name }) => !selection?.excludesPort(zone, name)) };
}

/** @internal Like `listGateways`, but for all tenants. It yields between the paths of a simulated failover. */
export function listGatewaysInSteps(deployment: DeploymentState): Steps<GatewayList> {
  return withMemoizationInSteps(deployment, buildGatewayList(deployment));
}

function* buildGatewayList(deployment: DeploymentState): Steps<GatewayList> {
  const assessed = [...deployment.zones.values()].map((zone) => ({
    zone,
    all: listZonePorts(deployment, zone),
  }));
  const losses = yield* findFailoverLosses(
    deployment,
    assessed.flatMap(({ all }) => all.flatMap(({ failover }) => failover ?? [])),
  );
  const zones = assessed.map(({ zone, all }) => {
    const ports = all
      .map(({ row, failover }) => ({
        ...row,
        ...(failover &&
          (judgePaths(failover, losses.get(failover)) ?? ISOLATION_VERDICTS[failover.isolation])),
      }))
      .sort((left, right) => (left.name < right.name ? -1 : 1));
    return { gateways: listZoneGateways(deployment, zone, ports), ports };
  });
  return {
    gateways: zones.flatMap(({ gateways }) => gateways),
    ports: [...zones.flatMap(({ ports }) => ports), ...listUnboundTransitRouterPorts(deployment)],
    faults: [...deployment.zones.values()]
      .flatMap(listFailedComponents)
      .filter(({ kind }) => kind !== "gateway")
      .map((component) => ({ zone: component.zone, text: describeZoneComponent(component) })),
  };
}

/** Returns the severity of the worst state in a list, or null if there is no problem. */
export function findGatewaySeverity({ gateways, ports, faults }: GatewayList): Severity | null {
  if (ports.some(({ state }) => state === "down")) return "error";
  const hasWarning =
    faults.length > 0 ||
    ports.some(({ state }) => state !== "redundant" && state !== "peer" && state !== "unused") ||
    gateways.some(({ drain, liveness }) =>
      drain === "none" ? liveness?.state === "not-working" : drain !== "drained" && drain !== "unknown",
    );
  return hasWarning ? "warning" : null;
}

function listZonePorts(deployment: DeploymentState, zone: ZoneState): AssessedPort[] {
  // Several switch ports can be connected to one router port, which is listed once.
  const listed = new Map<string, AssessedPort>();
  for (const port of listZoneTransitPorts(deployment, zone))
    for (const row of [
      describeRouterPort(deployment, zone, port),
      describeRegisteredPort(deployment, zone, port),
    ]) {
      if (row === null || listed.has(row.name)) continue;
      reportProgress();
      const own = { ...row, ...judgeActiveGateway(zone, row) };
      const configured = { ...own, ...judgeAttachedZones(deployment, port, own) };
      const judged = { ...configured, ...judgeRecords(deployment, configured) };
      const failover = judged.state === "redundant" ? findFailover(port) : null;
      const loss = failover && judgeStandbyRecords(deployment, zone, failover);
      listed.set(row.name, { row: { ...judged, ...loss }, failover: loss ? null : failover });
    }
  return [...listed.values()];
}

function findFailover(port: ResolvedTransitPort): AssessedFailover | null {
  const { zone, router, routerPort } = port;
  if (!isLoaded(zone) || router === undefined || routerPort === undefined) return null;
  const { active } = resolvePortGateways(zone.view, routerPort);
  const { standby, isolation } = assessGatewayLoss(zone, router, routerPort);
  if (active === null || standby === undefined) return null;
  return { port, active, standby: standby.chassis, isolation };
}

/** Returns null if all paths survive a failover. */
function judgePaths({ standby }: PortFailover, loss: FailoverLoss | undefined): PortVerdict | null {
  if (loss === undefined) return null;
  const isCertain = loss.cause.verdict === "broken";
  const paths = `${formatCountedNoun(loss.pathCount, "path")} ${isCertain ? "would" : "may"} be broken`;
  return {
    state: isCertain ? "no-failover" : "unknown",
    text: `${paths} on ${standby}: ${describeCause(loss.cause)}`,
  };
}

function findGatewayLiveness({ liveness }: ZoneState, chassis: string | null): ComponentLiveness | null {
  return liveness.gateways.find(({ name }) => name === chassis)?.liveness ?? null;
}

/** Returns null unless the `ovn-controller` of a port's active gateway has failed. */
function judgeActiveGateway(zone: ZoneState, { active, state }: ListedTransitPort): PortVerdict | null {
  const liveness = findGatewayLiveness(zone, active);
  if (state === "down" || liveness?.state !== "not-working") return null;
  return { state: "down", text: `ovn-controller on ${active} ${liveness.text}` };
}

/** Returns null unless the records show that a port's active gateway, or a tunnel that the port uses, has failed. */
function judgeRecords(
  deployment: DeploymentState,
  { active, transit, state }: ListedTransitPort,
): PortVerdict | null {
  if (state === "down" || active === null) return null;
  const isOnTransit = (name: string) =>
    listActiveGateways(deployment).some((gateway) => gateway.name === name && gateway.transits.has(transit));
  const isUsed = (pair: readonly string[]) => pair.includes(active) && pair.every(isOnTransit);
  const fault = listObservedFaults(deployment)
    .filter(({ isMuted, gateways }) => !isMuted && gateways.includes(active))
    .find(
      ({ kind, tunnels }) =>
        kind === "hypervisors-unreachable" || (kind === "tunnel-down" && tunnels.some(isUsed)),
    );
  return fault === undefined ? null : { state: "down", text: fault.text };
}

/** Returns null unless the records show that a failover would break a port's traffic. */
function judgeStandbyRecords(
  deployment: DeploymentState,
  zone: ZoneState,
  { port: { transit }, active, standby }: PortFailover,
): PortVerdict | null {
  const move = { zone: zone.name, transit, from: active, to: standby };
  const [fault] = listMoveFaults(deployment, listObservedFaults(deployment), move);
  return fault === undefined ? null : { state: "no-failover", text: fault.text };
}

/**
 * Checks whether the zones on a port's transit switch can reach the port's active gateway, and would switch to the
 * new gateway after a failover. Returns null if these zones do not affect the port's state.
 */
function judgeAttachedZones(
  deployment: DeploymentState,
  { zone: own, binding }: ResolvedTransitPort,
  { name, state }: ListedTransitPort,
): PortVerdict | null {
  if (binding === undefined || state === "down") return null;
  const port = binding.logical_port;
  // The listed port is only the peer router port of a transit router port. Other zones do not depend on its
  // gateways.
  if (isRouterPortType(binding.type) && name !== port) return null;
  const zones = listAttachedZones(deployment, binding.transit_switch);
  for (const zone of zones) {
    if (zone === own || !isLoaded(zone)) continue;
    const faults = listOutdatedCopies(zone, own, port);
    const fault = faults.find(({ cause }) => cause !== "remote-port-missing");
    if (fault !== undefined) return { state: "down", text: fault.reason };
  }
  const mismatch =
    own && (findPortTunnelFault(deployment, own, binding) ?? listIpsecMismatches(deployment, own, zones)[0]);
  if (mismatch !== undefined) return { state: "down", text: mismatch.text };
  return state === "redundant" ? judgeFailoverComponents(zones) : null;
}

/** Checks the processes that pass a failover on to the given zones. Returns null if all of them are working. */
function judgeFailoverComponents(zones: readonly ZoneState[]): PortVerdict | null {
  const components = zones.flatMap(listZoneComponents);
  const controllers = components.filter(({ kind }) => kind === "controller");
  const cron = zones.find(({ liveness }) => liveness.activeController === "cron");
  const absent = controllers.find(
    ({ zone, liveness }) => liveness.state === "not-working" || zone === cron?.name,
  );
  if (absent !== undefined) return { state: "no-failover", text: describeZoneComponent(absent) };
  // Whether a failover needs ovn-northd depends on the controller and its release.
  const doubtful =
    controllers.find(({ liveness }) => liveness.state === "unknown" && !isOffline(liveness)) ??
    components.find(({ kind, liveness }) => kind === "northd" && liveness.state === "not-working");
  return doubtful === undefined ? null : { state: "unknown", text: describeZoneComponent(doubtful) };
}

/**
 * @internal Lists the gateways of one zone, sorted by name. Traces no path.
 * @param ports the ports whose chassis are listed too, even if they are not gateways
 */
export function listZoneGateways(
  deployment: DeploymentState,
  state: ZoneState,
  ports: readonly ListedTransitPort[] = [],
): ListedGateway[] {
  const { name: zone, row } = state;
  const view = findView(state);
  const { ic } = deployment;
  const registered = ic.icSbIndexes.gatewayByZone.find(row?._uuid);
  const drained = isLoaded(state) ? listGatewayDrains(deployment, state) : [];
  const names = new Set([
    ...[...registered, ...drained, ...(view === undefined ? [] : listGatewayChassis(view))].map(
      ({ name }) => name,
    ),
    ...ports.flatMap(({ active, standby }) => [...(active === null ? [] : [active]), ...(standby ?? [])]),
  ]);
  return [...names].sort().map((name) => {
    const gateway = registered.find((candidate) => candidate.name === name);
    const chassis = view?.sbIndexes.chassisByName.get(name);
    const encaps =
      (gateway && ic.icSb.Encap.follow(gateway.encaps)) ?? view?.sb.Encap.follow(chassis?.encaps ?? []) ?? [];
    return {
      zone,
      name,
      hostname: (gateway ?? chassis)?.hostname || null,
      encaps: encaps
        .map(({ type, ip }) => ({ type, ip }))
        .sort((left, right) => (`${left.type} ${left.ip}` < `${right.type} ${right.ip}` ? -1 : 1)),
      ipsec: view === undefined ? null : usesIpsec(view),
      unusableReason:
        view === undefined ? (gateway ? null : NOT_REGISTERED) : describeUnusableGateway(view, name),
      drain:
        view === undefined
          ? "unknown"
          : (drained.find((candidate) => candidate.name === name)?.state ?? "none"),
      liveness: findGatewayLiveness(state, name),
    };
  });
}

/** Describes the router port behind a transit port. Returns null if there is none, or if it needs no gateway. */
function describeRouterPort(
  deployment: DeploymentState,
  state: ZoneState,
  port: ResolvedTransitPort,
): ListedTransitPort | null {
  const { kind, transit, switchPort, routerPort } = port;
  if (!isLoaded(state) || routerPort === undefined) return null;
  const { name: zone, view } = state;
  const gateways = resolvePortGateways(view, routerPort);
  // Other zones never send to the peer of a transit router port, or to this zone's copy of a port without a chassis.
  const isLocal = kind === "Transit_Router_Port" || isPortInEveryZone(view, port.name);
  if (isLocal && gateways.pinnedTo === null && !hasGatewayChassis(routerPort)) return null;
  const { active } = kind === "router" ? port : gateways;
  const outage = describeOutage(deployment, state, routerPort, switchPort, active);
  const [pin] = listPortPins(deployment, port);
  const failover: PortVerdict = pin
    ? { state: "no-failover", text: pin.text }
    : judgeFailover(deployment, state, gateways);
  return {
    zone,
    name: routerPort.name,
    transit,
    active,
    standby: listOtherGateways(omitBypassed(gateways)).map(({ chassis }) => chassis),
    ...(outage === null ? failover : { state: "down", text: outage }),
  };
}

/** Returns why other zones cannot reach a router port through its gateway, or null if they can. */
function describeOutage(
  deployment: DeploymentState,
  zone: FaultZone,
  port: LogicalRouterPort,
  switchPort: LogicalSwitchPort | undefined,
  active: string | null,
): string | null {
  const isOnSwitch = port.peer === null && switchPort !== undefined;
  const [fault] = isOnSwitch ? listPortFaults(deployment, zone, switchPort) : listDisabledFaults(zone, port);
  if (fault !== undefined) return fault.reason;
  if (active === null) return "not claimed by any gateway chassis";
  const problem = describeUnusableGateway(zone.view, active);
  if (problem !== null) return `${active} ${problem}`;
  return isOnSwitch ? (listUnpublishedChanges(zone, switchPort.name)[0]?.reason ?? null) : null;
}

function judgeFailover(deployment: DeploymentState, zone: ZoneState, gateways: PortGateways): PortVerdict {
  const { standby, obstacle } = predictFailover(omitBypassed(gateways));
  if (obstacle !== undefined)
    return { state: "no-failover", text: `${obstacle.chassis} ${obstacle.problem ?? "is drained"}` };
  if (standby === undefined) {
    const [bypassed] = listBypassedGateways(gateways);
    const text = bypassed && `${bypassed.chassis} ranks higher, but has not claimed the port`;
    return { state: "no-failover", text: text ?? "no standby gateway" };
  }
  const liveness = findGatewayLiveness(zone, standby.chassis);
  const text = `ovn-controller on ${standby.chassis} ${liveness?.text}`;
  if (liveness?.state === "not-working") return { state: "no-failover", text };
  const down = findDownGateway(deployment, zone.name, standby.chassis);
  if (down !== undefined) return { state: "no-failover", text: `${standby.chassis} ${down.liveness.text}` };
  if (liveness?.state === "unknown" && liveness.isUntestable !== true && !isOffline(liveness))
    return { state: "unknown", text };
  return { state: "redundant", text: `can fail over to ${standby.chassis}` };
}

/**
 * Describes a port in IC-SB that `describeRouterPort` does not cover: a transit router port, a switch port
 * without a router, or any port of a zone whose databases were not read. A port that every zone has needs no gateway.
 */
function describeRegisteredPort(
  deployment: DeploymentState,
  state: ZoneState,
  port: ResolvedTransitPort,
): ListedTransitPort | null {
  const { name, kind, transit, binding, active } = port;
  const isOnSwitch = kind !== "Transit_Router_Port";
  if (binding === undefined || isPortInEveryZone(findView(state) ?? deployment.ic, name)) return null;
  // Skip a switch port that NB lacks, or that has the type `router`. Any other type is listed, even a
  // `remote` port whose name the zone has registered in IC-SB.
  const type = findView(state)?.nbIndexes.switchPortByName.get(name)?.type;
  if (isLoaded(state) && isOnSwitch && (type === undefined || type === "router")) return null;
  const standby = !isLoaded(state) && isOnSwitch ? null : [];
  const [fault] =
    isLoaded(state) && port.switchPort?.type === "switch"
      ? listPortFaults(deployment, state, port.switchPort)
      : [];
  const verdict: PortVerdict =
    fault === undefined
      ? judgeBinding(deployment, state, binding, active)
      : { state: "down", text: fault.reason };
  return { zone: state.name, name, transit, active, standby, ...verdict };
}

function judgeBinding(
  deployment: DeploymentState,
  zone: ZoneState,
  binding: PortBinding,
  active: string | null,
): PortVerdict {
  if (!deployment.isAvailable("icNb")) return { state: "unknown", text: "IC-NB was not read" };
  if (active === null) return { state: "down", text: "not claimed by any gateway chassis" };
  if (deployment.ic.icSbIndexes.gatewayByName.get(active)?.availability_zone !== binding.availability_zone)
    return { state: "down", text: `${active} ${NOT_REGISTERED}` };
  if (listPeerZones(deployment).includes(zone.name))
    return { state: "peer", text: "failover depends on the peer" };
  if (!isLoaded(zone)) return { state: "unknown", text: "the zone's NB or SB was not read" };
  const problem = describeUnusableChassis(zone.view, active);
  return problem === null
    ? { state: "no-failover", text: "the port is pinned to one chassis" }
    : { state: "down", text: `${active} ${problem}` };
}

function listUnboundTransitRouterPorts(deployment: DeploymentState): ListedTransitPort[] {
  if (!deployment.isAvailable("icSb")) return [];
  return listDeclaredPorts(deployment)
    .filter(({ kind, binding }) => kind === "Transit_Router_Port" && binding === undefined)
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .map(({ name, transit }) => ({
      zone: null,
      name,
      transit,
      active: null,
      standby: [],
      state: "down",
      text: "not bound in any zone",
    }));
}
