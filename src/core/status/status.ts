/**
 * Computes a zone's status as a sequence of stages, from registration to route learning. Stages are evaluated
 * independently. The first stage that is not healthy determines the zone's state.
 */

import { listGatewayChassis } from "../diagnostics/fixes.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  findOrphans,
  hasRemoteChassis,
  icPortRef,
  isDrained,
  isDrainReverted,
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

/**
 * The state of a stage. `off` means that the stage is disabled in the configuration, and `unknown` means that
 * a required database is unavailable.
 */
export type StageState = "ok" | "failed" | "off" | "unknown";

/** The result of one stage for one zone. */
export interface StageResult {
  readonly stage: StatusStage;
  readonly state: StageState;
  /** Describes the result. */
  readonly text: string;
  /** The row or option that caused the result. */
  readonly subject?: RowRef;
  /** The argv of a suggested fix. */
  readonly fix?: readonly string[];
}

/** The overall state of one zone, and the result of each stage. */
export interface ZoneStatus {
  readonly zone: string;
  /** The zone's overall state, which is taken from the stage returned by `findDecisiveStage`. */
  readonly state: StageState;
  /** The result of each stage. The `controller` stage is omitted if the schemas have no nb_ic_cfg. */
  readonly steps: readonly StageResult[];
}

/** A summary of the contents of the IC databases. */
export interface IcStatus {
  readonly transitSwitches: number;
  readonly transitRouters: number;
  /** null if routes were not counted. */
  readonly routes: number | null;
  /** The sequence number that zones must acknowledge, or null if the schemas have no sequence number. */
  readonly nbIcCfg: number | null;
}

/** The result of `computeStatus`. */
export interface FleetStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: IcStatus;
  /** The IC databases that could not be read. */
  readonly unreachable: readonly UnreachableDatabase[];
}

/**
 * Returns whether computing the status requires the additional tables from `withPortDetailTables`. The tables
 * are required in two cases: a zone's databases were read but the zone has no port in IC-SB, or IC-NB was
 * replaced.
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
  /** The result of `pingControllers`, if it was called. */
  readonly pings?: PingResults;
  /** Whether to count routes. Default true. If false, only the tables in `STATUS_TABLES` need to be read. */
  readonly counted?: boolean;
}

/**
 * Returns the stage that determines a zone's state. This is the first `failed` stage. If no stage failed, it
 * is the first `unknown` stage. If no stage is unknown either, it is the first `off` stage.
 */
export function findDecisiveStage(steps: readonly StageResult[]): StageResult | undefined {
  for (const state of ["failed", "unknown", "off"] as const) {
    const found = steps.find((step) => step.state === state);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Evaluates the stages of each zone, from registration to learned routes, like `ovn-icctl status`. A stage
 * that needs an unreachable database is `unknown`.
 * @example for (const { zone, state } of computeStatus(fleet).zones) console.log(zone, state);
 */
export function computeStatus(fleet: FleetState, { pings, counted = true }: StatusOptions = {}): FleetStatus {
  const { icNb, icSb } = fleet.ic;
  // The `controller` stage is skipped if the schemas have no nb_ic_cfg column. The zone's OVSDB lock would
  // also show whether a controller is running. However, a lock can be tested only by requesting it, and the
  // request would acquire a free lock.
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

/** A zone that has an Availability_Zone row in IC-SB. */
type RegisteredZone = ZoneState & { readonly row: NonNullable<ZoneState["row"]> };

/** Wraps a check so that it returns `unknown` for an unregistered zone. */
function requireRegistered(step: StageCheck<RegisteredZone>): StageCheck<ZoneState> {
  return (fleet, zone, counted) => {
    const { icSb } = fleet.dumps;
    if (!isDatabaseDump(icSb)) return unknown(describeUnreachable(icSb));
    const { row } = zone;
    return row === undefined ? unknown("zone is not registered") : step(fleet, { ...zone, row }, counted);
  };
}

function checkRegistered(fleet: FleetState, zone: ZoneState): StageOutcome {
  const { icSb } = fleet.dumps;
  if (!isDatabaseDump(icSb)) return unknown(describeUnreachable(icSb));
  const former = zone.view === null ? null : findFormerZone(zone.view);
  if (former !== null)
    return failed(
      `renamed to ${zone.view?.identity.name}, but its rows are still registered under ${former.row.name}`,
    );
  if (zone.row !== undefined) return ok("registered");
  // A new database has no NB_Global row.
  if (zone.view !== null && !zone.view.nb.NB_Global.first()?.name)
    return failed("NB_Global.name is not set", {
      fix: ["ovn-nbctl", "set", "NB_Global", ".", "name=NAME"],
    });
  if (zone.view !== null && hasRemoteChassis(zone.view) && fleet.ic.icSb.Availability_Zone.size === 0)
    return failed("SB has remote chassis, but IC-SB has no zones: wrong or recreated IC databases", {
      fix: ["ovn-icctl", "doctor"],
    });
  return failed("not registered in IC-SB: no controller has run in this zone", {
    fix: ["ovn-icctl", "doctor", "--join", zone.name],
  });
}

function checkDatabases(fleet: FleetState, { dumps, view }: ZoneState): StageOutcome {
  if (dumps === null) return unknown("no NB or SB remote configured");
  const away = [dumps.nb, dumps.sb].flatMap((dumpResult) => (isDatabaseDump(dumpResult) ? [] : [dumpResult]));
  if (away.length > 0) return failed(away.map(describeUnreachable).join("; "));
  if (isDatabaseDump(fleet.dumps.icNb) && view !== null && findOrphans(view) !== null)
    return failed("writes suspended: IC-NB was replaced", {
      fix: ["ovn-icctl", "doctor"],
    });
  return ok("NB and SB reachable");
}

function checkController(fleet: FleetState, { row }: RegisteredZone): StageOutcome {
  const { ic } = fleet;
  if (!isDatabaseDump(fleet.dumps.icNb)) return unknown(describeUnreachable(fleet.dumps.icNb));
  const asked = Number(ic.icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0);
  const answered = Number(ic.icSb.IC_SB_Global.first()?.nb_ic_cfg ?? 0);
  const seen = Number(row.nb_ic_cfg);
  const lag = configLag({ requested: asked, ackedByAll: answered, ackedByZone: seen });
  if (lag === 0)
    return ok(
      seen < asked || asked === 0 ? "no nb_ic_cfg request pending" : `acknowledged nb_ic_cfg ${asked}`,
    );
  return failed(`not responding (nb_ic_cfg ${seen}, expected ${asked})`);
}

/** Returns null if the zone was not pinged. */
function checkPingResult({ name }: ZoneState, pings: PingResults | undefined): StageOutcome | null {
  const milliseconds = pings?.get(name);
  if (milliseconds === undefined) return null;
  if (milliseconds === null) return failed("ping timed out: check that the controller is running");
  return ok(`responded in ${Math.ceil(milliseconds)} ms`);
}

function checkGateways(fleet: FleetState, { row, view }: RegisteredZone): StageOutcome {
  const { icSb, icSbIndexes } = fleet.ic;
  const rows = icSbIndexes.gatewayByZone.find(row._uuid);
  const [own] = view === null ? [] : listGatewayChassis({ view });
  if (rows.length === 0 && own !== undefined)
    return failed(`gateway chassis ${own.name} is not registered in IC-SB`);
  if (rows.length === 0)
    return failed("no chassis is configured as an interconnection gateway", {
      fix: ["ovs-vsctl", "set", "open_vswitch", ".", "external_ids:ovn-is-interconn=true"],
    });
  const addressesOf = ({ encaps }: Gateway) => encaps.flatMap((uuid) => icSb.Encap.get(uuid)?.ip ?? []);
  // A loopback address on a gateway is usable unless another zone is in strict mode.
  const acceptsLoopback = [...fleet.zones.values()].every(
    (other) => other.row?._uuid === row._uuid || other.view === null || !isStrict(other.view),
  );
  const bare = rows.find(
    (gateway) => !addressesOf(gateway).some((ip) => isUsableEncapIp(ip, acceptsLoopback)),
  );
  if (bare !== undefined) {
    const [address] = addressesOf(bare);
    const why = address === undefined ? "has no encapsulation" : `has an unusable tunnel address ${address}`;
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
  // Check for disabled ports and routers first. The ports of a disabled router are also unbound, so they
  // would otherwise be reported as unbound ports.
  const off = zone.view === null ? null : findDisabledPortIssue(zone.view, all);
  if (off !== null) return { state: "off", ...off };
  // A transit router port has no gateway, because the port's chassis is configured in IC-NB.
  const routers = new Set([...icNb.Transit_Router].map(({ name }) => name));
  const unbound = all.filter(
    ({ gateway, transit_switch: transit }) => gateway === "" && !routers.has(transit),
  );
  const [first] = unbound;
  const shared = findDuplicateAddressIssue(fleet, all);
  if (first === undefined && shared !== null) return { state: "failed", ...shared };
  if (first === undefined) return ok(`${formatCountedNoun(all.length, "port")} bound`);
  const rest = unbound.length === 1 ? "" : ` (and ${unbound.length - 1} more)`;
  return failed(`port ${first.logical_port} on ${first.transit_switch} is not bound to a gateway${rest}`, {
    subject: icPortRef(first),
  });
}

/**
 * Checks a zone that has no ports in IC-SB. The stage fails only if the zone has a port configured. Otherwise
 * the zone is simply not attached yet.
 */
function checkZoneWithoutPort({ ic }: FleetState, { row, view }: RegisteredZone): StageOutcome {
  const text = "no port on a transit switch or router";
  if (view === null) return unknown(`${text} (cannot read the zone's configuration)`);
  const fix = ic.icNb.Transit_Switch.size === 0 ? {} : { fix: ["ovn-icctl", "doctor", "--join", row.name] };
  const port = findRequestedPort(view);
  if (port === null) return { state: "off", text: `${text} (none configured)`, ...fix };
  return failed(`${port} is not registered in IC-SB`, fix);
}

/** Returns a description of a port that should be registered in IC-SB, or null if there is no such port. */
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
  if (loose !== null) return `unconnected router port ${loose}`;
  const global = [...icNb.Transit_Switch_Port, ...icNb.Transit_Router_Port];
  return global.some(({ chassis }) => isLocalChassis(view, chassis))
    ? "a transit port on a local chassis"
    : null;
}

/**
 * Finds a router port that has no peer. A router port has no peer if its transit switch was recreated, or if
 * the type of the switch port has not been set yet.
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

/** Whether another zone has a port and can therefore be expected to advertise routes. */
function hasPeerWithPort(fleet: FleetState, zone: RegisteredZone): boolean {
  return [...fleet.zones.values()].some(
    ({ row }) => row !== undefined && row._uuid !== zone.row._uuid && hasPort(fleet, { row }),
  );
}

function checkAdvertisedRoutes(fleet: FleetState, zone: RegisteredZone, counted: boolean): StageOutcome {
  if (zone.view !== null && isDrainReverted(zone.view.options))
    return failed("drain reverted: another client set ic-route-adv=true; drain or undrain the zone", {
      subject: nbGlobalRef(zone.view),
      fix: ["ovn-icctl", "az", "drain", zone.name],
    });
  const advertised = fleet.ic.icSbIndexes.routeByZone.count(zone.row._uuid);
  if (advertised > 0)
    return ok(counted ? `${formatCountedNoun(advertised, "route")} advertised` : "advertises routes");
  const off = checkRouteOptionOff(zone, "ic-route-adv");
  if (off !== null || hasPort(fleet, zone)) return off ?? failed("no routes advertised");
  return {
    state: checkZoneWithoutPort(fleet, zone).state,
    text: "no routes advertised: the zone has no transit port",
  };
}

function checkLearnedRoutes(fleet: FleetState, zone: RegisteredZone, counted: boolean): StageOutcome {
  const { view } = zone;
  if (view === null) return unknown("cannot read the zone's databases");
  let learned = 0;
  // With the `STATUS_TABLES` selection, only the options column of a static route is read. A learned route is
  // therefore also recognized by options:origin, which only learned routes have.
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
    return {
      state: checkZoneWithoutPort(fleet, zone).state,
      text: "no routes learned: the zone has no transit port",
    };
  return failed(
    `learned none of the ${counted ? formatCountedNoun(others, "route") : "routes"} that other zones advertise`,
  );
}

/** Returns an `off` outcome if the option is not enabled, otherwise null. */
function checkRouteOptionOff(
  { name, view }: ZoneState,
  option: "ic-route-adv" | "ic-route-learn",
): StageOutcome | null {
  const value = view?.options.get(option);
  if (view === null || isTrue(value)) return null;
  if (option === "ic-route-adv" && isDrained(view.options))
    return {
      state: "off",
      text: "drained: routes withdrawn",
      subject: nbGlobalRef(view),
      fix: ["ovn-icctl", "az", "undrain", name],
    };
  return {
    state: "off",
    text: `${option} is ${value === undefined ? "not set" : `${JSON.stringify(value)}, not true`}`,
    subject: nbGlobalRef(view),
    fix: ["ovn-nbctl", "set", "NB_Global", ".", `options:${option}=true`],
  };
}
