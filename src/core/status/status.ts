/**
 * Zone status as a sequence of stages, from registration to learned routes. Stages are evaluated
 * independently; the first one that is not healthy determines the state of the zone.
 */

import { listGatewayChassis } from "../diagnostics/fixes.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  findOrphans,
  hasRemoteChassis,
  icPortRef,
  isDrained,
  isIcNbReplaced,
  isLearnedRoute,
  isLocalChassis,
  isStrict,
  isTrue,
  nbGlobalRef,
  SEQUENCE_NUMBERS_FEATURE,
} from "../model/index.ts";
import { isLoopback, isUnicast, parseAddress } from "../net/prefix.ts";
import { findFormerZone } from "../reconcilers/index.ts";
import type { Gateway } from "../schema/ic-sb.ts";
import type { UnreachableDatabase } from "../state/database-dump.ts";
import { describeUnreachable, isDatabaseDump } from "../state/database-dump.ts";
import type { FleetState, ZoneState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { configLag } from "./config-lag.ts";
import type { PingResults } from "./ping-controllers.ts";
import { findDisabledPortIssue, findDuplicateAddressIssue } from "./port-issues.ts";
import { LOCAL_PORT_TYPES } from "./tables.ts";

export const STATUS_STAGES = [
  "registered",
  "databases",
  "controller",
  "gateways",
  "ports",
  "advertised-routes",
  "learned-routes",
] as const;
/** A stage that `computeStatus` evaluates for each zone. */
export type StatusStage = (typeof STATUS_STAGES)[number];

/** `off`: somebody wants it so. `unknown`: what it takes to tell could not be read. */
export type StageState = "ok" | "failed" | "off" | "unknown";

/** The result of one stage for one zone. */
export interface StageResult {
  readonly stage: StatusStage;
  readonly state: StageState;
  /** What is, or what is missing, for people. */
  readonly text: string;
  /** The row that is to blame, or the option. */
  readonly subject?: RowRef;
  /** What to do about it, as words of a command line. */
  readonly fix?: readonly string[];
}

/** The overall state of one zone, and the result of each stage. */
export interface ZoneStatus {
  readonly zone: string;
  /** That of the step which decides: `findDecisiveStage`. */
  readonly state: StageState;
  /** Without `checkController` where schemas have no sequence numbers, which alone tell of that. */
  readonly steps: readonly StageResult[];
}

/** A summary of the contents of the IC databases. */
export interface IcStatus {
  readonly transitSwitches: number;
  readonly transitRouters: number;
  /** null: nobody counted them. */
  readonly routes: number | null;
  /** The sequence number that zones are asked to acknowledge; null if the schemas have none. */
  readonly nbIcCfg: number | null;
}

/** The result of `computeStatus`. */
export interface FleetStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: IcStatus;
  /** Global databases that could not be read. */
  readonly unreachable: readonly UnreachableDatabase[];
}

/**
 * Whether other zones know no port of some zone whose databases were read, or it has noted another
 * interconnection than this one.
 */
export function requiresPortDetails(fleet: FleetState): boolean {
  const isElsewhere = (view: ZoneView) => isDatabaseDump(fleet.dumps.icNb) && isIcNbReplaced(view);
  return [...fleet.zones.values()].some(
    ({ row, view }) =>
      view !== null && ((row !== undefined && !hasPort(fleet, { row })) || isElsewhere(view)),
  );
}

/** Options of `computeStatus`. */
export interface StatusOptions {
  /** How fast zones have just answered, if they were asked. */
  readonly pings?: PingResults;
  /** Whether routes are counted; default: yes. Without that `STATUS_TABLES` is enough. */
  readonly counted?: boolean;
}

/** The step by which a zone is judged: the first that failed, or else the first that is not in order. */
export function findDecisiveStage(steps: readonly StageResult[]): StageResult | undefined {
  for (const state of ["failed", "unknown", "off"] as const) {
    const found = steps.find((step) => step.state === state);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Evaluates the stages of each zone, from registration to learned routes, like `ovn-ic status`. A stage that
 * needs an unreachable database is `unknown`.
 *
 * @example for (const { zone, state } of computeStatus(fleet).zones) console.log(zone, state);
 */
export function computeStatus(fleet: FleetState, { pings, counted = true }: StatusOptions = {}): FleetStatus {
  const { icNb, icSb } = fleet.ic;
  // Who holds a zone's lock would tell whether its controller runs, and to ask for that is to take it if
  // nobody does. So without sequence numbers there is no such rung.
  const hasNumbers = !isDatabaseDump(fleet.dumps.icNb) || fleet.ic.supports(SEQUENCE_NUMBERS_FEATURE);
  const stages = STATUS_STAGES.filter((stage) => hasNumbers || stage !== "controller");
  const zones = [...fleet.zones.values()].map((zone): ZoneStatus => {
    const steps = stages.map(
      (stage): StageResult => ({
        stage,
        ...((stage === "controller" ? checkPingResult(zone, pings) : null) ??
          STAGE_CHECKS[stage](fleet, zone, counted)),
      }),
    );
    return { zone: zone.name, state: findDecisiveStage(steps)?.state ?? "ok", steps };
  });
  const unreachable = [fleet.dumps.icNb, fleet.dumps.icSb].flatMap((dumpResult) =>
    isDatabaseDump(dumpResult) ? [] : [dumpResult],
  );
  const global: IcStatus = {
    transitSwitches: icNb.Transit_Switch.size,
    transitRouters: icNb.Transit_Router.size,
    routes: counted ? icSb.Route.size : null,
    nbIcCfg: fleet.ic.supports(SEQUENCE_NUMBERS_FEATURE)
      ? Number(icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0)
      : null,
  };
  return { zones, ic: global, unreachable };
}

type StageOutcome = Omit<StageResult, "stage">;
type StageCheck<Z> = (fleet: FleetState, zone: Z, counted: boolean) => StageOutcome;

const STAGE_CHECKS: Readonly<Record<StatusStage, StageCheck<ZoneState>>> = {
  registered: checkRegistered,
  databases: checkDatabases,
  controller: requireRegistered(checkController),
  gateways: requireRegistered(checkGateways),
  ports: requireRegistered(checkPorts),
  "advertised-routes": requireRegistered(checkAdvertisedRoutes),
  "learned-routes": requireRegistered(checkLearnedRoutes),
};

const ok = (text: string): StageOutcome => ({ state: "ok", text });
const failed = (text: string, more: Partial<StageOutcome> = {}): StageOutcome => ({
  state: "failed",
  text,
  ...more,
});
const unknown = (text: string): StageOutcome => ({ state: "unknown", text });

/** A zone that has a row in the global southbound database. */
type RegisteredZone = ZoneState & { readonly row: NonNullable<ZoneState["row"]> };

/** A step that only a registered zone can take. */
function requireRegistered(step: StageCheck<RegisteredZone>): StageCheck<ZoneState> {
  return (fleet, zone, counted) => {
    const { icSb } = fleet.dumps;
    if (!isDatabaseDump(icSb)) return unknown(describeUnreachable(icSb));
    const { row } = zone;
    return row === undefined ? unknown("it is not registered") : step(fleet, { ...zone, row }, counted);
  };
}

function checkRegistered(fleet: FleetState, zone: ZoneState): StageOutcome {
  const { icSb } = fleet.dumps;
  if (!isDatabaseDump(icSb)) return unknown(describeUnreachable(icSb));
  const former = zone.view === null ? null : findFormerZone(zone.view);
  if (former !== null)
    return failed(
      `its name is ${zone.view?.identity.name} now, and what is its own is still registered as ${former.row.name}'s`,
    );
  if (zone.row !== undefined) return ok("registered");
  // In a database that is new there is not even the row.
  if (zone.view !== null && !zone.view.nb.NB_Global.first()?.name)
    return failed("NB_Global has no name", {
      fix: ["ovn-nbctl", "set", "NB_Global", ".", "name=NAME"],
    });
  if (zone.view !== null && hasRemoteChassis(zone.view) && fleet.ic.icSb.Availability_Zone.size === 0)
    return failed("it knows other zones, and these interconnection databases none: they are others, or new", {
      fix: ["ovn-ic", "doctor"],
    });
  return failed("no Availability_Zone of that name: no controller has run there", {
    fix: ["ovn-ic", "doctor", "--join", zone.name],
  });
}

function checkDatabases(fleet: FleetState, { dumps, view }: ZoneState): StageOutcome {
  if (dumps === null) return unknown("nobody said where its databases are");
  const away = [dumps.nb, dumps.sb].flatMap((dumpResult) => (isDatabaseDump(dumpResult) ? [] : [dumpResult]));
  if (away.length > 0) return failed(away.map(describeUnreachable).join("; "));
  if (isDatabaseDump(fleet.dumps.icNb) && view !== null && findOrphans(view) !== null)
    return failed("nothing is written: the northbound interconnection database is another one than before", {
      fix: ["ovn-ic", "doctor"],
    });
  return ok("NB and SB read");
}

function checkController(fleet: FleetState, { row }: RegisteredZone): StageOutcome {
  const { ic } = fleet;
  if (!isDatabaseDump(fleet.dumps.icNb)) return unknown(describeUnreachable(fleet.dumps.icNb));
  const asked = Number(ic.icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0);
  const answered = Number(ic.icSb.IC_SB_Global.first()?.nb_ic_cfg ?? 0);
  const seen = Number(row.nb_ic_cfg);
  const lag = configLag({ requested: asked, ackedByAll: answered, ackedByZone: seen });
  if (lag === 0) return ok(seen < asked || asked === 0 ? "nothing was asked yet" : `acknowledged ${asked}`);
  return failed(`${lag} behind: asked for ${asked}, it has acknowledged ${seen}`);
}

/** What a zone's controller has just said; null if it wasn't asked. */
function checkPingResult({ name }: ZoneState, pings: PingResults | undefined): StageOutcome | null {
  const milliseconds = pings?.get(name);
  if (milliseconds === undefined) return null;
  if (milliseconds === null) return failed("its controller did not answer in time: is it running?");
  return ok(`answered within ${Math.ceil(milliseconds)} ms`);
}

function checkGateways(fleet: FleetState, { row, view }: RegisteredZone): StageOutcome {
  const { icSb, icSbIndexes } = fleet.ic;
  const rows = icSbIndexes.gatewayByZone.find(row._uuid);
  const [own] = view === null ? [] : listGatewayChassis({ view });
  if (rows.length === 0 && own !== undefined)
    return failed(`chassis ${own.name} is a gateway, and no controller has told other zones of it`);
  if (rows.length === 0)
    return failed("no gateway: no chassis of it is an interconnection gateway", {
      fix: ["ovs-vsctl", "set", "open_vswitch", ".", "external_ids:ovn-is-interconn=true"],
    });
  const addressesOf = ({ encaps }: Gateway) => encaps.flatMap((uuid) => icSb.Encap.get(uuid)?.ip ?? []);
  // Only a zone in strict mode rejects the loopback addresses of other zones' gateways.
  const acceptsLoopback = [...fleet.zones.values()].every(
    (other) => other.row?._uuid === row._uuid || other.view === null || !isStrict(other.view),
  );
  const bare = rows.find(
    (gateway) => !addressesOf(gateway).some((ip) => isUsableEncapIp(ip, acceptsLoopback)),
  );
  if (bare !== undefined) {
    const [address] = addressesOf(bare);
    const why =
      address === undefined ? "has no tunnel" : `has tunnel address ${address}, which can be no host's`;
    return failed(`gateway ${bare.name} ${why}`, {
      subject: { database: "icSb", table: "Gateway", uuid: bare._uuid, name: bare.name },
    });
  }
  return ok(formatCountedNoun(rows.length, "gateway"));
}

function isUsableEncapIp(text: string, acceptsLoopback: boolean): boolean {
  const address = parseAddress(text);
  return address !== null && (isUnicast(address) || (acceptsLoopback && isLoopback(address)));
}

function checkPorts(fleet: FleetState, zone: RegisteredZone): StageOutcome {
  const { icNb, icSbIndexes } = fleet.ic;
  const all = icSbIndexes.portByZone.find(zone.row._uuid);
  if (all.length === 0) return checkZoneWithoutPort(fleet, zone);
  // Where a router is switched off its ports are bound to nothing.
  const off = zone.view === null ? null : findDisabledPortIssue(zone.view, all);
  if (off !== null) return { state: "off", ...off };
  // Those of transit routers have none: other zones know the chassis from the northbound database.
  const routers = new Set([...icNb.Transit_Router].map(({ name }) => name));
  const unbound = all.filter(
    ({ gateway, transit_switch: transit }) => gateway === "" && !routers.has(transit),
  );
  const [first] = unbound;
  const shared = findDuplicateAddressIssue(fleet, all);
  if (first === undefined && shared !== null) return { state: "failed", ...shared };
  if (first === undefined) return ok(`${formatCountedNoun(all.length, "port")} bound`);
  const rest = unbound.length === 1 ? "" : `, and ${unbound.length - 1} more`;
  return failed(`port ${first.logical_port} on ${first.transit_switch} is bound to no gateway${rest}`, {
    subject: icPortRef(first),
  });
}

/** To have no port is a fault only of a zone that has asked for one: others may join later, or never. */
function checkZoneWithoutPort({ ic }: FleetState, { row, view }: RegisteredZone): StageOutcome {
  const text = "no port on a transit switch or router";
  if (view === null) return unknown(`${text}, and whether it asks for one can't be told`);
  const fix = ic.icNb.Transit_Switch.size === 0 ? {} : { fix: ["ovn-ic", "doctor", "--join", row.name] };
  const port = findRequestedPort(view);
  if (port === null) return { state: "off", text: `${text}, and none is asked for`, ...fix };
  return failed(`${port} is not known to other zones`, fix);
}

/** A port that is to be made known to other zones, for people; null: there is none. */
function findRequestedPort(view: ZoneView): string | null {
  const { icNb, nb } = view;
  for (const { other_config, ports } of nb.Logical_Switch) {
    const transitSwitch = other_config.get("interconn-ts");
    if (transitSwitch === undefined) continue;
    const port = ports
      .map((uuid) => nb.Logical_Switch_Port.get(uuid))
      .find(
        (one) =>
          one !== undefined && LOCAL_PORT_TYPES.includes(one.type) && !one.options.has("interconn-tsp"),
      );
    if (port !== undefined) return `port ${port.name} on ${transitSwitch}`;
  }
  const loose = findDanglingRouterPort(view);
  if (loose !== null) return `port ${loose} of a router, which leads to no switch,`;
  const global = [...icNb.Transit_Switch_Port, ...icNb.Transit_Router_Port];
  return global.some(({ chassis }) => isLocalChassis(view, chassis)) ? "a port on one of its chassis" : null;
}

/**
 * A router's port that leads nowhere: its transit switch was deleted, and made again without it, or the port
 * there has no type yet.
 */
function findDanglingRouterPort({ nb }: ZoneView): string | null {
  const led = new Set<string | undefined>();
  for (const { type, options } of nb.Logical_Switch_Port)
    if (type === "router") led.add(options.get("router-port"));
  for (const { name, peer, options } of nb.Logical_Router_Port)
    if (peer === null && !options.has("interconn-tr") && !led.has(name)) return name;
  return null;
}

function hasPort({ ic }: FleetState, { row }: Pick<RegisteredZone, "row">): boolean {
  return ic.icSbIndexes.portByZone.has(row._uuid);
}

/** Whether another zone has a port, so that routes of it are to be expected. */
function hasPeerWithPort(fleet: FleetState, zone: RegisteredZone): boolean {
  return [...fleet.zones.values()].some(
    ({ row }) => row !== undefined && row._uuid !== zone.row._uuid && hasPort(fleet, { row }),
  );
}

function checkAdvertisedRoutes(fleet: FleetState, zone: RegisteredZone, counted: boolean): StageOutcome {
  const advertised = fleet.ic.icSbIndexes.routeByZone.count(zone.row._uuid);
  if (advertised > 0)
    return ok(counted ? `${formatCountedNoun(advertised, "route")} advertised` : "advertises routes");
  const off = checkRouteOptionOff(zone, "ic-route-adv");
  if (off !== null || hasPort(fleet, zone)) return off ?? failed("it advertises no route");
  return { state: checkZoneWithoutPort(fleet, zone).state, text: "without a port it advertises no route" };
}

function checkLearnedRoutes(fleet: FleetState, zone: RegisteredZone, counted: boolean): StageOutcome {
  const { view } = zone;
  if (view === null) return unknown("its databases could not be read");
  let learned = 0;
  // Where routes are not counted, their origin is all that is known of them: only learned ones have any.
  for (const route of view.nb.Logical_Router_Static_Route)
    if (isLearnedRoute(route) || route.options.has("origin")) learned++;
  if (learned > 0)
    return ok(counted ? `${formatCountedNoun(learned, "route")} learned` : "has learned routes");
  const off = checkRouteOptionOff(zone, "ic-route-learn");
  if (off !== null) return off;
  const others =
    view.icSb.Route.size - (view.zone === null ? 0 : view.icSbIndexes.routeByZone.count(view.zone));
  if (others === 0) {
    const text = "no other zone advertises a route";
    return hasPort(fleet, zone) && hasPeerWithPort(fleet, zone) ? failed(text) : ok(text);
  }
  if (!hasPort(fleet, zone))
    return { state: checkZoneWithoutPort(fleet, zone).state, text: "without a port it learns no route" };
  return failed(
    `it has learned none of the ${counted ? formatCountedNoun(others, "route") : "routes"} of other zones`,
  );
}

/** Whether somebody has not asked for routes: then there are none. */
function checkRouteOptionOff(
  { name, view }: ZoneState,
  option: "ic-route-adv" | "ic-route-learn",
): StageOutcome | null {
  const value = view?.options.get(option);
  if (view === null || isTrue(value)) return null;
  if (option === "ic-route-adv" && isDrained(view.options))
    return {
      state: "off",
      text: "drained: its routes are withdrawn",
      subject: nbGlobalRef(view),
      fix: ["ovn-ic", "az", "undrain", name],
    };
  return {
    state: "off",
    text: `${option} is ${value === undefined ? "" : `${JSON.stringify(value)}, `}not true`,
    subject: nbGlobalRef(view),
    fix: ["ovn-nbctl", "set", "NB_Global", ".", `options:${option}=true`],
  };
}
