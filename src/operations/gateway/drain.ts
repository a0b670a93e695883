// Drains and undrains a gateway. Each change is a single transaction in the NB of the gateway's zone.

import { OvsdbError } from "ovsdb-client-ts";
import { isIcGateway, listGatewayChassis } from "#core/model/chassis";
import type { DatabaseEdit } from "#core/model/database-edit";
import { listDrainedGateways } from "#core/model/index";
import { IS_REMOTE_KEY } from "#core/schema/keys/index";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { findView, isLoaded, isPeer } from "#deployment/state/deployment-state";
import type {
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeScope,
  ChangeSession,
  Verification,
} from "../pipeline/index.ts";
import {
  applyChange,
  applyUndo,
  ChangeError,
  getZoneWaiver,
  listWaivedZones,
  probeComponents,
} from "../pipeline/index.ts";
import {
  describePendingDrain,
  describePendingUndrain,
  findDrainErrors,
  findDrainRevert,
  findMoveWarnings,
  findResetWarnings,
  listGatewayTransits,
  listMovedPorts,
  listMovingPorts,
  listPortBindings,
} from "./drain-checks.ts";
import { confirmMove, findPeerProblems, findPeerRisks, listPeers } from "./drain-peers.ts";
import { setGatewayDrained } from "./gateway-drain.ts";

/**
 * Moves all transit ports off a gateway, and waits until every other zone has the new bindings, like
 * `ovn-icctl gateway drain`. `name` is the chassis name or the hostname.
 *
 * If a zone still uses the gateway when the wait ends, and the gateway has not failed, the previous priorities
 * are restored, and the result of the verification is `rolled-back`. A peer counts as such a zone unless its
 * controller confirms the move, or `allow` has `unreachable-zone=NAME`.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the name is unknown or ambiguous, or the gateway's zone cannot be read
 * @example const { verification } = await drainGateway(session, "gw1");
 */
export async function drainGateway(
  session: ChangeSession,
  name: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  let drain: PlannedDrain | undefined;
  const buildRequest = async (): Promise<ChangeRequest> => {
    const { zone, chassis } = resolveGateway(session, name, true);
    const moving = listMovingPorts(zone, chassis, true);
    const ports = [...moving, ...listMovedPorts(zone, chassis)];
    const planned = { zone: zone.name, chassis, ports, peers: listPeers(session.deployment(), ports) };
    drain = planned;
    const hasFailed = () => hasGatewayFailed(session, planned, options);
    const peers = await findPeerProblems(
      session,
      listPeers(session.deployment(), moving),
      hasFailed,
      options,
    );
    return {
      edits: [buildEdit(zone.name, chassis, true)],
      changesOnlyPriorities: true,
      errors: [...findDrainErrors(session.deployment(), zone, chassis), ...peers.errors],
      warnings: [
        ...peers.warnings,
        ...findResetWarnings(zone, chassis, "draining the gateway again"),
        ...findMoveWarnings(zone, chassis, true),
      ],
      replacedGateway: toComponent(session, zone.name, chassis),
      scopes: listScopes(zone, chassis),
      findPendingReason: (deployment) =>
        describePendingDrain(deployment, zone.name, chassis, listWaivedZones(options.allow)),
      findRevert: (deployment) => findDrainRevert(deployment, zone.name, chassis),
      // Giving up means a rollback, so the operator gets the whole timeout to run sync.
      waitsForCron: true,
    };
  };
  const result = await applyChange(session, buildRequest, options);
  const { status, verification } = result;
  if (drain === undefined || verification === null || verification.result === "reverted") return result;
  const { confirmed, lagging } = await confirmDrain(session, drain, verification, options);
  if (status !== "applied") return { ...result, verification: suggestUndrain(drain, confirmed) };
  if (confirmed.result === "pending")
    return { ...result, verification: await rollBackDrain(session, drain, confirmed, lagging, options) };
  const underlay = summarizeNames("gateway", listNewGateways(session, drain)).map(
    (names) => `Not tested: the underlay of ${names}. To test it now, run there: ovn-icctl gateway ping`,
  );
  return { ...result, verification: { ...confirmed, notes: [...(confirmed.notes ?? []), ...underlay] } };
}

interface PlannedDrain {
  readonly zone: string;
  readonly chassis: string;
  /** The transit switch ports that the drain moves, or that an earlier run has moved. */
  readonly ports: readonly string[];
  readonly peers: readonly string[];
}

/** A run that has written nothing does not roll back, so an incomplete drain names the command that reverses it. */
function suggestUndrain({ zone, chassis }: PlannedDrain, verification: Verification): Verification {
  if (verification.result !== "pending") return verification;
  const text = `an earlier drain of ${chassis} is incomplete, and this run does not restore the priorities`;
  const hints = [{ text: "to restore them", argv: suggestArgv("gateway", "undrain", chassis) }];
  return { ...verification, problems: [...verification.problems, { zone, text, hints }] };
}

/** Returns the gateways to which the ports have moved, as last seen in IC-SB. */
function listNewGateways(session: ChangeSession, { chassis, ports }: PlannedDrain): string[] {
  const { portByName } = session.deployment().ic.icSbIndexes;
  const gateways = new Set(ports.flatMap((port) => portByName.get(port)?.gateway || []));
  return [...gateways].filter((gateway) => gateway !== chassis);
}

function isPublished(session: ChangeSession, { chassis, ports }: PlannedDrain): boolean {
  const { portByName } = session.deployment().ic.icSbIndexes;
  return ports.every((port) => (portByName.get(port)?.gateway || chassis) !== chassis);
}

async function hasGatewayFailed(
  session: ChangeSession,
  { zone, chassis }: PlannedDrain,
  { timeout = session.timeout, dryRun, signal }: ChangeOptions,
): Promise<boolean> {
  const gateway = toComponent(session, zone, chassis);
  const [probed] = await probeComponents(session, [gateway], { timeout, increment: !dryRun, signal });
  return probed === undefined || probed.liveness.state === "not-working";
}

/** A drain of a working gateway is pending while the `lagging` peers may still use that gateway. */
async function confirmDrain(
  session: ChangeSession,
  drain: PlannedDrain,
  verification: Verification,
  options: ChangeOptions,
): Promise<{ confirmed: Verification; lagging: readonly string[] }> {
  if (drain.peers.length === 0 || (verification.result === "pending" && !isPublished(session, drain)))
    return { confirmed: verification, lagging: drain.peers };
  const gateways = listNewGateways(session, drain);
  const { confirmed, lagging } = await confirmMove(session, drain.peers, gateways, verification, options);
  const isPending =
    confirmed.result === "unverified" &&
    lagging.length > 0 &&
    (options.signal?.aborted || !(await hasGatewayFailed(session, drain, options)));
  return { confirmed: isPending ? { ...confirmed, result: "pending" } : confirmed, lagging };
}

/**
 * Restores the priorities if a zone still sends traffic to the drained gateway, which drops that traffic once a
 * port has moved. Returns `verification` unchanged if there is no such zone, or if the gateway has failed.
 */
async function rollBackDrain(
  session: ChangeSession,
  drain: PlannedDrain,
  verification: Verification,
  laggingPeers: readonly string[],
  { timeout = session.timeout, signal, reporter }: ChangeOptions,
): Promise<Verification> {
  const { zone, chassis, ports } = drain;
  const listUsers = () => {
    const bindings = listPortBindings(session.deployment(), ports).filter(
      (bound) => bound.chassis === chassis,
    );
    return summarizeNames("zone", [...new Set([...bindings.map((bound) => bound.zone), ...laggingPeers])]);
  };
  if (signal?.aborted || listUsers().length === 0) return verification;
  if (await hasGatewayFailed(session, drain, { timeout, signal })) return verification;
  const [users] = listUsers();
  if (users === undefined) return verification;

  const onVerifying = (awaited: string | null) => reporter?.onVerifying?.(awaited);
  // The rows of a database disappear when it fails to catch up.
  const wasPublished = isPublished(session, drain);
  try {
    await session.catchUp(timeout).catch(ignoreProblem);
    if (wasPublished && !session.deployment().isAvailable("icSb")) {
      const text = `IC-SB became unreachable after it showed the move; ${chassis} stays drained, because other zones may have followed`;
      return { ...verification, result: "unverified", problems: [{ zone, text }, ...verification.problems] };
    }
    const restored = await undrainGateway(session, chassis, {
      timeout,
      force: true,
      // Traffic is being lost, so the rollback does not wait for a silent peer again.
      allow: listPeers(session.deployment(), ports).map(getZoneWaiver),
      signal,
      reporter: { onVerifying, onLock: (event) => reporter?.onLock?.(event) },
    });
    const hasOutage = describeOutage(session, zone) !== null;
    const use = hasOutage || laggingPeers.length > 0 ? "may still have used" : "still used";
    const text = `restored the previous priorities, because ${users} ${use} ${chassis}; ${chassis} is not drained`;
    const remaining =
      restored.verification?.result === "unverified" && !hasOutage ? [] : restored.verification?.problems;
    const afterwards = (remaining ?? []).map((problem) => ({
      ...problem,
      text: `after the rollback, ${problem.text}`,
    }));
    const problems = [{ zone, text }, ...verification.problems, ...afterwards];
    return { result: "rolled-back", impact: [], problems };
  } catch (error) {
    if (signal?.aborted && error === signal.reason) return verification;
    if (!(error instanceof ProblemError || error instanceof OvsdbError)) throw error;
    const text = `cannot restore the previous priorities: ${error.message}`;
    const hints = [{ argv: suggestArgv("gateway", "undrain", chassis) }];
    return { ...verification, problems: [...verification.problems, { zone, text, hints }] };
  }
}

/**
 * Restores the priorities of a drained gateway, and waits until its ports are back in every zone, like
 * `ovn-icctl gateway undrain`. `name` is the chassis name or the hostname.
 *
 * If an IC database or the zone's SB cannot be read, only the zone's NB is used, and the result is `unverified`.
 * It is also `unverified` if the controller of a peer does not confirm the move.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the name is unknown or ambiguous, or the gateway's zone cannot be read
 * @example await undrainGateway(session, "gw1");
 */
export async function undrainGateway(
  session: ChangeSession,
  name: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  const gateway = findLocalGateway(session, name);
  const undo = () => {
    const outage = gateway && describeOutage(session, gateway.zone);
    if (!outage) return null;
    const { zone, chassis, isDrained } = gateway;
    const warnings = isDrained ? [] : [{ zone, text: `gateway ${chassis} is not drained` }];
    return applyUndo(session, buildEdit(zone, chassis, false), outage, options, warnings);
  };
  const retry = async (error: unknown) => {
    if (
      !(error instanceof ProblemError) ||
      (error instanceof ChangeError && error.result.status === "refused")
    )
      throw error;
    // The outage may have begun since the session was opened.
    await session.catchUp(options.timeout ?? session.timeout).catch(ignoreProblem);
    return undo() ?? Promise.reject(error);
  };
  return undo() ?? applyUndrain(session, name, options).catch(retry);
}

/** Finds a gateway without the IC databases, and prefers a drained one. The chassis name of that one needs only NB. */
function findLocalGateway(session: ChangeSession, name: string) {
  const all = [...session.deployment().zones.values()].flatMap((state) => {
    if (isPeer(state)) return [];
    const { name: zone, rows } = state;
    const chassisRows = [...rows.sb.table("Chassis")];
    const onHost = chassisRows.filter(({ hostname }) => hostname === name);
    const registered = chassisRows.filter((row) => isIcGateway(row) && !IS_REMOTE_KEY.get(row));
    return [...rows.nb.table("NB_Global")].flatMap(({ options }) => {
      const drained = listDrainedGateways(options);
      return [...new Set([...drained, ...registered.map((row) => row.name)])]
        .filter((chassis) => chassis === name || onHost.some((row) => row.name === chassis))
        .map((chassis) => ({ zone, chassis, isDrained: drained.includes(chassis) }));
    });
  });
  const matches = all.some(({ isDrained }) => isDrained) ? all.filter(({ isDrained }) => isDrained) : all;
  return matches.length === 1 ? matches[0] : undefined;
}

/** Returns why a change to a zone's NB cannot be validated, or null. */
function describeOutage(session: ChangeSession, zone: string): string | null {
  try {
    void [session.icSb, session.icNb, session.openZone("sb", zone)];
    return null;
  } catch (error) {
    if (error instanceof ProblemError) return error.message;
    throw error;
  }
}

function ignoreProblem(error: unknown): void {
  if (!(error instanceof ProblemError)) throw error;
}

async function applyUndrain(
  session: ChangeSession,
  name: string,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { zone, chassis } = resolveGateway(session, name, false);
  const peers = listPeers(session.deployment(), listMovedPorts(zone, chassis));
  // Neither a silent peer nor a lost zone may prevent an undo.
  const { waived, silent } = await findPeerRisks(session, peers, options);
  const lost = [...session.deployment().zones.values()].filter((zone) => !isLoaded(zone));
  const allow = [...(options.allow ?? []), ...lost.map((one) => getZoneWaiver(one.name))];
  const buildRequest = () => buildUndrainRequest(session, name, allow, [...waived, ...silent]);
  const result = await applyChange(session, buildRequest, { ...options, allow });
  const { verification } = result;
  if (peers.length === 0 || (verification?.result !== "verified" && verification?.result !== "unverified"))
    return result;
  const { confirmed } = await confirmMove(session, peers, [chassis], verification, options);
  return { ...result, verification: confirmed };
}

function buildUndrainRequest(
  session: ChangeSession,
  name: string,
  allow: readonly string[],
  peerRisks: readonly Problem[],
): ChangeRequest {
  const { zone, chassis } = resolveGateway(session, name, false);
  const bindings = listPortBindings(session.deployment(), listMovingPorts(zone, chassis, false));
  const following = new Set(bindings.flatMap((bound) => (bound.chassis === chassis ? [] : bound.zone)));
  return {
    edits: [buildEdit(zone.name, chassis, false)],
    changesOnlyPriorities: true,
    warnings: [
      ...peerRisks,
      ...findResetWarnings(zone, chassis, "keeping the values that the other client set"),
      ...findMoveWarnings(zone, chassis, false),
    ],
    // A zone that never followed the drain already uses the gateway.
    isOptional: (component) => component.kind !== "gateway" && !following.has(component.zone),
    scopes: listScopes(zone, chassis),
    findPendingReason: (deployment) =>
      describePendingUndrain(deployment, zone.name, chassis, listWaivedZones(allow)),
  };
}

function toComponent(session: ChangeSession, zone: string, chassis: string) {
  return { zone, kind: "gateway", chassis, configIndex: session.deployment().getConfigIndex(zone) } as const;
}

function listScopes({ name: zone, view }: LoadedZone, chassis: string): ChangeScope[] {
  return listGatewayTransits(view, chassis).map((transit) => ({ zone, transit }));
}

function buildEdit(zone: string, chassis: string, isDrained: boolean): DatabaseEdit<"nb"> {
  return { database: "nb", zone, fill: (txn) => setGatewayDrained(txn, chassis, isDrained) };
}

/**
 * Finds a gateway by its chassis name, or else by its hostname. A drained gateway is found even if its chassis
 * is no longer registered.
 *
 * @throws ProblemError if the name is unknown or ambiguous, or the gateway's zone cannot be read
 */
function resolveGateway(
  session: ChangeSession,
  name: string,
  isDrain: boolean,
): { zone: LoadedZone; chassis: string } {
  const { zones, ic } = session.deployment();
  const gateways = [...zones.values()].flatMap((zone) => {
    const { row } = zone;
    const view = findView(zone);
    const rows =
      view === undefined
        ? [...ic.icSb.Gateway].filter(({ availability_zone }) => availability_zone === row?._uuid)
        : listGatewayChassis(view);
    const hostnames = new Map(rows.map((gateway) => [gateway.name, gateway.hostname]));
    const drained = view === undefined ? [] : listDrainedGateways(view.options);
    return [...new Set([...hostnames.keys(), ...drained])].map((chassis) => ({
      zone,
      chassis,
      hostname: hostnames.get(chassis) || chassis,
    }));
  });
  const named = gateways.filter(({ chassis }) => chassis === name);
  const matches = named.length > 0 ? named : gateways.filter(({ hostname }) => hostname === name);
  const [match] = matches;
  if (match === undefined && zones.has(name)) {
    const command = suggestCommand("az", isDrain ? "drain" : "undrain", name);
    throw new ProblemError(`"${name}" is a zone, not a gateway`, {
      code: "invalid-argument",
      hints: [
        `for the whole zone, run ${command}; to find a gateway, run ${suggestCommand("gateway", "list")}`,
      ],
    });
  }
  if (match === undefined) {
    // The list is incomplete without the IC databases, so report that they cannot be read.
    void [session.icSb, session.icNb];
    const closest = findClosestMatch(
      name,
      gateways.flatMap(({ chassis, hostname }) => [chassis, hostname]),
    );
    const hint =
      closest === undefined ? { argv: suggestArgv("gateway", "list") } : `did you mean "${closest}"?`;
    throw new ProblemError(`unknown gateway "${name}"`, { code: "unknown-gateway", hints: [hint] });
  }
  if (matches.length > 1) {
    const all = matches.map(({ zone, chassis }) => `${chassis} in ${zone.name}`).sort();
    const hint = named.length > 0 ? "give each chassis a unique name" : "use the chassis name";
    throw new ProblemError(`gateway "${name}" is ambiguous: it matches ${all.join(", ")}`, {
      code: "invalid-argument",
      hints: [hint],
    });
  }
  const { zone, chassis } = match;
  for (const database of ["nb", "sb"] as const) session.openZone(database, zone.name);
  if (!isLoaded(zone))
    throw new ProblemError(`cannot read the databases of zone ${zone.name}`, { code: "unreachable" });
  return { zone, chassis };
}
