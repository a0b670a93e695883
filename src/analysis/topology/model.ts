/** The interconnection topology as self-contained JSON data, which can be rendered without a database. */

import type { CtlConnection } from "#analysis/fixes/fix-command";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import type { DoctorFinding } from "../doctor/index.ts";
import type { RouteState, RuleResult } from "../explain/index.ts";
import type { PathNetwork, PathVerdict } from "../paths/paths.ts";
import type { TenantLink, TenantReach } from "../paths/tenant-reach.ts";
import type { TenantNetwork } from "../reachability/index.ts";
import type { HealthState, StageResult, StatusReport } from "../status/health.ts";
import type { NextStep } from "../status/next-steps.ts";
import type { DeploymentVerdict } from "../status/verdict.ts";
import type { Incident, IncidentList } from "./incidents.ts";

/** The members that all elements of a `Topology` have. */
export interface TopologyElement {
  /** Indexes into `Topology.findings`. */
  readonly findings: readonly number[];
}

/** The member with which a topology, a zone or a tenant reports its muted findings. */
export interface MutedCount {
  /** The number of findings that still occur, but that the states and `findings` omit. Absent if it is 0. */
  readonly mutedCount?: number;
}

/** An interconnection gateway of a zone. */
export interface TopologyGateway {
  readonly name: string;
  readonly hostname: string;
  /** @example "geneve 10.255.0.1" */
  readonly tunnels: readonly string[];
  /** Whether the gateway is drained; null if the zone's databases are unavailable. */
  readonly drained: boolean | null;
}

/** A chassis that hosts a port or can take the port over. */
export interface PortGateway extends Pick<TopologyGateway, "name" | "drained"> {
  /**
   * Whether the other zones can use the chassis. For the active gateway, IC-SB must bind the port to the
   * chassis. For a standby gateway, IC-SB must list the chassis as a gateway.
   */
  readonly published: boolean;
  /** Set if the chassis is down or unreachable, or if its ovn-controller is not working. */
  readonly failed?: true;
}

/** A zone, with its health and its gateways. */
export interface TopologyZone extends TopologyElement, MutedCount {
  readonly name: string;
  /** Whether the zone's databases were read. Learned routes are known only if they were. */
  readonly loaded: boolean;
  /** Set if the zone is not configured, so that only its rows in IC-SB are known. */
  readonly peer?: true;
  /** `affected`: the zone is healthy, but a fault elsewhere breaks its paths. */
  readonly state: HealthState | "affected";
  /** Describes the health of the zone and of the transit datapaths on which it has ports. */
  readonly text: string;
  /** The next steps for their faults, and for the faults of other zones that break the zone's paths. */
  readonly nextSteps: readonly NextStep[];
  /** The zone's stages; see `computeStatus`. */
  readonly steps: readonly StageResult[];
  /** The states of the controller, ovn-northd and the gateways. */
  readonly components: readonly ZoneComponent[];
  readonly gateways: readonly TopologyGateway[];
}

/**
 * The manifest that has created or adopted an object, or else the platform that has marked it. The kind is `unknown`
 * if the database with these marks was not read.
 */
export type ObjectOwner =
  { readonly kind: "manifest" | "platform"; readonly name: string } | { readonly kind: "none" | "unknown" };

/** The members that identify a router within its zone. */
export interface RouterIdentity {
  readonly router: string | null;
  /** The router's UUID. Set only if another router of the zone has the same name. */
  readonly routerId?: string;
}

/** A zone's port on a transit switch or transit router. */
export interface TopologyPort extends TopologyElement, RouterIdentity {
  /** The port's unique name in IC-SB. */
  readonly name: string;
  readonly zone: string;
  /** The attached router's name, or its UUID if the zone's databases are unavailable. */
  readonly router: string | null;
  /** The name that OpenStack shows for the router; absent unless Neutron manages it. */
  readonly neutronName?: string;
  /** The router port that is connected to this port. */
  readonly routerPort: string | null;
  readonly mac: string | null;
  /** @example ["169.254.100.1/24"] */
  readonly addresses: readonly string[];
  readonly key: number;
  /** Set if every zone has its own copy of the port, which needs no gateway. `zone` has only registered it. */
  readonly inEveryZone?: true;
  /** The chassis to which other zones send the port's traffic; null if there is none. */
  readonly gateway: string | null;
  /**
   * The chassis that has claimed the port in the zone's SB; null if the port is unbound. If the zone's
   * databases are unavailable, this is the same chassis as `gateway`.
   */
  readonly active: PortGateway | null;
  /** The port's other gateways, highest priority first; null if the zone's databases are unavailable. */
  readonly standby: readonly PortGateway[] | null;
  /** On a shared transit, the names of the port's tenant in `Topology.tenants`. The first has the port's state. */
  readonly tenants?: readonly string[];
  /** Set by `addOwners`. */
  readonly owner?: ObjectOwner;
}

/** A transit switch or a transit router. */
export interface TransitDatapath extends TopologyElement {
  readonly kind: "switch" | "router";
  readonly name: string;
  readonly key: number | null;
  readonly ports: readonly TopologyPort[];
  /** Set by `addOwners`. */
  readonly owner?: ObjectOwner;
  /** Present if the routing domain has a fault of its own, as opposed to the fault of a zone. */
  readonly fault?: { readonly state: HealthState; readonly text: string };
}

/**
 * The health of a transit switch, a transit router, or a tenant of a shared transit. A tenant that has a private
 * transit and no tag is represented by that transit.
 */
export interface TopologyTenant extends TopologyElement, MutedCount {
  readonly kind: TransitDatapath["kind"];
  /** SWITCH/TAG, HUB/OWNER or HUB/ZONE/ROUTER for a tenant of a shared transit, and otherwise equal to `transit`. */
  readonly name: string;
  readonly transit: string;
  /** The names of the tenant's ports on `transit`. Absent if it has all of them. */
  readonly ports?: readonly string[];
  /** The names of the tenants that it is meant to reach, including its own. Absent unless it uses a shared transit. */
  readonly partners?: readonly string[];
  /** The tenant's row in `reachability --by-tenant`. Absent unless it uses a shared transit. */
  readonly reach?: Pick<TenantReach, "reaches" | "reachedBy">;
  /** The verdict of a shared transit includes the tenants that are named after it. */
  readonly verdict: DeploymentVerdict;
  readonly causes: readonly TopologyCause[];
  readonly nextSteps: readonly NextStep[];
}

/** A group of routers that have the same result for a route. */
export interface LearnOutcome {
  readonly state: RouteState;
  readonly ruleChain: number;
  /** The names of the routers' transit switch ports. */
  readonly ports: readonly string[];
}

/** A router's route on one transit switch, whether or not it is advertised. */
export interface TransitRoute {
  readonly prefix: string;
  readonly origin: string | null;
  readonly zone: string;
  readonly router: string | null;
  readonly transitSwitch: string;
  /**
   * The transit switch port that is the route's next hop; null if the router has no port on the transit
   * switch.
   */
  readonly port: string | null;
  /** On a shared transit, the name of the route's tenant, if it is known. */
  readonly tenant?: string;
  readonly state: RouteState;
  /** Present if the route is an aggregate. */
  readonly isAggregate?: true;
  /** The aggregate that is advertised instead of an `aggregated` route. */
  readonly suppressedBy?: string;
  /** Index into `Topology.ruleChains`; null if the zone's databases are unavailable. */
  readonly ruleChain: number | null;
  /** The results at the receiving routers, in the zones whose databases are available. */
  readonly outcomes: readonly LearnOutcome[];
}

/** An ordered list of rule evaluation results. Routes that have the same results share one list. */
export interface RuleChain {
  readonly checks: readonly RuleResult[];
  /** The rule that would reject the route after the first rejection is fixed. */
  readonly next?: string;
}

/** Networks of one router that the routers treat alike, with the paths that end there. */
export interface TopologyDestination extends Omit<PathNetwork, "prefix">, RouterIdentity {
  readonly prefixes: readonly string[];
  /** The names of the networks' tenant. Absent unless it uses a shared transit. */
  readonly tenants?: readonly string[];
  readonly sources: readonly TopologySource[];
}

/** Networks of one router whose paths to a destination have the same verdict. `prefix` is the first of them. */
export interface TopologySource extends PathNetwork, RouterIdentity {
  readonly networkCount: number;
  /** Index into `Topology.prefixLists`. Present if there are several networks. */
  readonly prefixList?: number;
  /** The transit switches and routers to which the paths are attributed. */
  readonly transits: readonly string[];
  /** The names of the elements of `Topology.tenants` that have these paths. */
  readonly tenants: readonly string[];
  /** Set if the tenants at the ends are not meant to reach each other. `tenants` then has only the shared transits. */
  readonly isUnintended?: true;
  readonly verdict: PathVerdict;
  /** Set if some requests arrive, but get no reply. The verdict and the cause then describe the reply. */
  readonly isOneWay?: true;
  /** A description of the most severe cause; null if the paths are reachable. */
  readonly cause: string | null;
  /** The transit ports through which working requests and replies leave their zones. */
  readonly sendingPorts: readonly string[];
  /** The transit ports through which they enter other zones. */
  readonly receivingPorts: readonly string[];
}

/** The start of a cause. A direct read has neither member. */
export interface CauseOnset {
  /** When `monitor` first saw the cause, in ISO 8601 format. Absent with `predatesMonitor`. */
  readonly since?: string;
  /** Set if the cause already existed when `monitor` started, so that its start is not known. */
  readonly predatesMonitor?: true;
}

/** A reason why a zone, a tenant or the IC databases are not healthy. */
export interface TopologyCause extends CauseOnset {
  readonly state: HealthState;
  readonly text: string;
  /** The zones in which the cause was found; empty for the IC databases, and in a `TopologyTenant`. */
  readonly zones: readonly string[];
  /** The zones at the ends of the paths that the cause breaks. */
  readonly affectedZones: readonly string[];
  /** Index into `Topology.findings`. Absent if no finding reports the cause. */
  readonly finding?: number;
  /** Set for the first cause of each fault that the verdict names. */
  readonly isMain?: true;
  /** Set if the cause is a database that could not be read. */
  readonly isUnreadable?: true;
  /** Set if the cause changes no state because its finding is muted. */
  readonly isMuted?: true;
}

/** An assertion that the configuration violates. */
export interface ViolatedAssertion extends CauseOnset {
  /** The transit switch on which the assertion is stored. */
  readonly transitSwitch: string;
  /** @example "ts1: az1/red must not reach az2/blue, but requests are delivered" */
  readonly text: string;
}

/** The arguments of `--switch`, `--router` and `--zone`. */
export type TopologySelection = Readonly<Record<"switches" | "routers" | "zones", readonly string[]>>;

/** The zones, transit switches, transit routers and routes of a deployment. See json-schema/topology.json. */
export interface Topology extends Pick<StatusReport, "state">, MutedCount {
  /** Time of the latest dump, ISO 8601; null if no database was read. */
  readonly timestamp: string | null;
  /** Present if the topology holds only a part of the deployment. All other members then describe that part. */
  readonly selection?: TopologySelection;
  /** Present if `doctor` would call its results incomplete: why checks that apply could not run. */
  readonly uncheckedReasons?: readonly string[];
  readonly verdict: DeploymentVerdict;
  /** The reasons for the verdict, worst first, except for violated assertions. */
  readonly causes: readonly TopologyCause[];
  /** Lists each violation, whereas `findings` combines those that have one cause. */
  readonly violatedAssertions: readonly ViolatedAssertion[];
  /** The effect on traffic, as a sentence. Set if an IC database is unreachable or not working. */
  readonly impact?: string;
  /** The next steps that `ovn-icctl status` prints. */
  readonly nextSteps: readonly NextStep[];
  /** Zones and transit datapaths are ordered so that connected elements are next to each other. */
  readonly zones: readonly TopologyZone[];
  readonly transits: readonly TransitDatapath[];
  readonly tenants: readonly TopologyTenant[];
  readonly routes: readonly TransitRoute[];
  readonly ruleChains: readonly RuleChain[];
  /** The networks of all tenants, including those without paths. Default routes and aggregates are not networks. */
  readonly networks: readonly TenantNetwork[];
  /** The result of `analyzeReachability`, except that a lost path is broken as in `status`; see `listStoppedPaths`. */
  readonly destinations: readonly TopologyDestination[];
  /** The networks of the sources in `destinations`. Sources that have the same networks share one list. */
  readonly prefixLists: readonly (readonly string[])[];
  /** The command that traces a packet in this deployment, with the placeholders SOURCE and TARGET. */
  readonly traceCommand: readonly string[];
  readonly findings: readonly DoctorFinding[];
  /** The databases that are missing from the topology. */
  readonly unavailable: readonly UnavailableDatabase[];
}

export type {
  DoctorFinding,
  HealthState,
  NextStep,
  PathVerdict,
  RouteState,
  RuleResult,
  StageResult,
  TenantLink,
  TenantNetwork,
};

/** The data that a monitor adds to the topology in its page. */
export interface LivePage {
  /** The ID of the last event that the topology includes. */
  readonly eventId: string;
  /** The monitor's databases. They are not in the topology, because an export must not name them in its commands. */
  readonly connections: readonly CtlConnection[];
}

/** The switch port of a VM or a pod. */
export interface VmPort {
  readonly name: string;
  /** The name that OpenStack shows for the port; absent unless Neutron has named it. */
  readonly neutronName?: string;
  readonly zone: string;
  readonly switch: string | null;
  /** @example ["10.0.1.2"] */
  readonly addresses: readonly string[];
  /** The router ports that are connected to the switch; see `TenantNetwork.routerPort`. */
  readonly routerPorts: readonly string[];
}

/** The result of a search for VM ports. */
export interface VmPortMatches {
  readonly vms: readonly VmPort[];
  /** The number of further ports that match. */
  readonly omitted: number;
}

/** The document that the event `incidents` patches. With keys, a patch has only the incidents that changed. */
export interface KeyedIncidents extends Omit<IncidentList, "incidents"> {
  readonly incidents: Readonly<Record<string, Incident>>;
}

/** The monitor's statement that a client has its current topology. */
export interface Confirmation {
  /** The time of the last analysis that the topology shows. ISO 8601, UTC. */
  readonly confirmedAt: string;
  /** Whether that analysis is so old that its results may no longer hold. */
  readonly isOutdated: boolean;
}

/** Returns the name of a router, or its UUID if the name is ambiguous. */
export function getRouterReference({ router, routerId }: RouterIdentity): string | null {
  return routerId ?? router;
}

/** Returns the name of a router. An ambiguous name is followed by the start of the UUID, as in `edge (3f2a9c1b)`. */
export function describeRouter({ router, routerId }: RouterIdentity): string | null {
  return routerId === undefined ? router : `${router} (${routerId.slice(0, 8)})`;
}

/** Names the router of a port, with its Neutron name. If the router is unknown, names the port. */
export function describePortRouter(port: TopologyPort): string {
  const router = describeRouter(port) ?? port.name;
  return port.neutronName ? `${router} (${port.neutronName})` : router;
}

/** Returns a key that is equal for the ports of one router. A port whose router is unknown has its own key. */
export function getPortRouterKey(port: TopologyPort): string {
  return JSON.stringify([port.zone, getRouterReference(port) ?? port.name]);
}

/** Collects the findings of the transit datapaths that have a fault of their own, for lookups of `TopologyCause.finding`. */
export function collectFaultFindings(transits: readonly TransitDatapath[]): ReadonlySet<number | undefined> {
  return new Set(
    transits
      .flatMap((transit) => (transit.fault ? [transit, ...transit.ports] : []))
      .flatMap(({ findings }) => findings),
  );
}

/** Returns a lookup for the state of a transit datapath. A new one is unknown until the monitor has evaluated it. */
export function indexTransitStates(tenants: readonly TopologyTenant[]) {
  const states = new Map(tenants.map(({ kind, name, verdict }) => [`${kind} ${name}`, verdict.state]));
  return ({ kind, name }: Pick<TransitDatapath, "kind" | "name">): HealthState =>
    states.get(`${kind} ${name}`) ?? "unknown";
}
