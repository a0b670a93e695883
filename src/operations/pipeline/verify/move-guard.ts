/**
 * Protects traffic when a change moves a bound transit port to another gateway.
 *
 * A zone follows a move when its SB binds the port to the new gateway. Until then, the zone sends its traffic
 * to the previous gateway, which drops it. If a zone does not follow, the guard restores the port's gateway
 * settings.
 *
 * The SB of a peer cannot be read. Instead, the peer's controller must respond before the move, and confirm
 * the move afterwards.
 */

import { OvsdbError } from "ovsdb-client-ts";
import { isOffline, isPresumedWorking } from "#core/connection/component-liveness";
import { joinKey } from "#core/model/index";
import type { Hint, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { commitReversal } from "../commit/commit-steps.ts";
import type { ChangePlan, ChangeRequest, PlanStep, PortMove } from "../plan/change.ts";
import { buildReturnEdits, listPeers, listPortBindings, listPortMoves } from "../plan/port-moves.ts";
import type { Probed } from "../plan/probe-components.ts";
import { isBlockingFault, probeComponents } from "../plan/probe-components.ts";
import type { ChangeOptions, Verification } from "../plan/run-types.ts";
import { getCronWaiver, getZoneWaiver, listWaivedZones } from "../plan/waivers.ts";
import type { ChangeSession } from "../session/session.ts";
import type { ExpectedChange } from "./observe-outcome.ts";
import type { VerificationFacts } from "./results.ts";
import { hasLaggingPeer, listFindings } from "./results.ts";

const DRY_RUN_HINT: Hint = {
  parts: ["without ", { option: "dryRun" }, ", the move is refused unless the peer acknowledges nb_ic_cfg"],
};

/** Tests, confirms and rolls back the moves of one change, which can consist of several plans. */
export class MoveGuard {
  readonly #session: ChangeSession;
  readonly #options: ChangeOptions & { readonly timeout: number };
  readonly #waivedZones: Set<string>;
  /** Why each peer has failed its test. The next plan does not wait for these peers again. */
  readonly #silentPeers = new Map<string, string>();
  readonly #cronZones = new Set<string>();
  #planned: readonly PortMove[] = [];
  /** The moves of the plans that have written a step, by port. */
  readonly #moves = new Map<string, PortMove>();
  readonly #steps: PlanStep[] = [];
  /** The zones that bound a moved port to its previous gateway when they were last readable. */
  readonly #previousUsers = new Set<string>();

  constructor(session: ChangeSession, options: ChangeOptions & { readonly timeout: number }) {
    this.#session = session;
    this.#options = options;
    this.#waivedZones = new Set(listWaivedZones(options.allow));
  }

  /** Adds zones that the manifests of a plan waive. They stay waived while the plan's moves are verified. */
  waiveZones(zones: readonly string[]): void {
    for (const zone of zones) this.#waivedZones.add(zone);
  }

  /**
   * Reports the zones that may not follow the moves of a plan: peers that are waived or do not respond, and
   * zones that run from cron. Such a zone causes an error only if it would lose working traffic. For example,
   * a move off a failed gateway causes only a warning.
   *
   * @returns the errors, the warnings and a copy of `faults`. In that copy, `isRequired` is false for the
   * components whose failure need not block the moves.
   */
  async check(
    deployment: DeploymentState,
    { outcome }: ChangePlan,
    { gatewayDrain: { isUndo = false } = {}, requiresPeers }: ChangeRequest,
    faults: readonly Probed[],
  ): Promise<{ errors: Problem[]; warnings: Problem[]; faults: readonly Probed[] }> {
    const moves = outcome === null ? [] : listPortMoves(deployment, outcome.diff);
    this.#planned = moves;
    for (const zone of listPreviousUsers(deployment, moves)) this.#previousUsers.add(zone);
    if (outcome === null || moves.length === 0) return { errors: [], warnings: [], faults };
    // If peers are required, the plan already has an error for each of them.
    const peerRisks = await this.#testPeers(requiresPeers ? [] : listMovePeers(moves));
    const bindings = listPortBindings(
      deployment,
      moves.map(({ port }) => port),
    );
    const cronRisks = faults
      .filter(({ zone, runsFromCron }) => runsFromCron && bindings.some((bound) => bound.zone === zone))
      .map(describeCronRisk);
    const risks = [...peerRisks, ...cronRisks];
    for (const { zone } of cronRisks) this.#cronZones.add(zone);

    // Testing the previous gateways can take a whole timeout, so it is done only if it can avoid a refusal.
    const isAvoidable = (fault: Probed) =>
      (fault.kind !== "gateway" || fault.isSender) && isBlockingFault(fault);
    const mayBeRefused = faults.some(isAvoidable) || risks.some(({ zone }) => !this.#waivedZones.has(zone));
    const working = isUndo ? [] : mayBeRefused ? await this.#selectWorkingMoves(moves, faults) : moves;
    const endangered = new Set([...listMovePeers(working), ...(working.length > 0 ? this.#cronZones : [])]);
    // In a dry run, a peer that does not respond causes only a warning. The peer may run OVN's controller,
    // which can be tested only by incrementing nb_ic_cfg, and a dry run does not do that.
    const isUntested = (risk: ZoneProblem) =>
      this.#options.dryRun === true &&
      deployment.ic.schemas.has("icNb", "IC_NB_Global", "nb_ic_cfg") &&
      this.#silentPeers.has(risk.zone);
    const errors = risks.filter((risk) => endangered.has(risk.zone) && !isUntested(risk));
    const warnings = risks
      .filter((risk) => !errors.includes(risk))
      .map((risk) => (endangered.has(risk.zone) ? { ...risk, hints: [DRY_RUN_HINT] } : risk));

    const entries = [...outcome.diff.added.values(), ...outcome.diff.removed.values()];
    const hasNothingToLose = !isUndo && entries.every(({ kind }) => kind === "gateway");
    const isExcused = (fault: Probed) =>
      working.length === 0 && isAvoidable(fault) && (fault.runsFromCron || hasNothingToLose);
    const excused = faults.map((fault) => (isExcused(fault) ? { ...fault, isRequired: false } : fault));
    return { errors, warnings, faults: excused };
  }

  /** Records that a step of the plan that was checked last has been written. */
  recordCommit(step: PlanStep): void {
    this.#steps.push(step);
    for (const move of this.#planned) if (!this.#moves.has(move.port)) this.#moves.set(move.port, move);
  }

  /** Records which readable zones have followed the moves. */
  recordBindings(deployment: DeploymentState): void {
    for (const zone of deployment.loadedZones.keys()) this.#previousUsers.delete(zone);
    for (const zone of listPreviousUsers(deployment, [...this.#moves.values()]))
      this.#previousUsers.add(zone);
  }

  /** Asks the peers to confirm the moves. `result` is the result of the verification without the peers. */
  async confirmInPeers(
    request: ChangeRequest,
    result: Verification["result"],
    signal: AbortSignal,
  ): Promise<NonNullable<VerificationFacts["move"]>> {
    const isOwn = this.#moves.size > 0;
    const awaited = listPeers(await this.#session.refresh(), request.gatewayDrain?.awaitedPorts ?? []);
    const peers = [...new Set([...listMovePeers([...this.#moves.values()]), ...awaited])];
    if (peers.length > 0)
      this.#options.reporter?.onVerifying?.("the controllers of the peers have not confirmed the move");
    // Ask the peers only if IC-SB shows the move. Until then, they could only confirm the previous gateway.
    const isVisible = isOwn ? this.#isPublished() : result !== "pending";
    const failures = isVisible
      ? await this.#probePeers(peers, signal, this.#listNewGateways(request))
      : new Map(peers.map((zone) => [zone, "was not tested: the move is not complete"]));
    const findings: Problem[] = [];
    const notes: string[] = [];
    for (const zone of peers) {
      const failure = this.#waivedZones.has(zone) ? "was not tested" : failures.get(zone);
      if (failure === undefined) notes.push(`${zone}: the move was confirmed by the peer's controller.`);
      else findings.push({ zone, text: `the move is not confirmed: the peer's controller ${failure}` });
    }
    const lagging = [...failures.keys()].filter((zone) => !this.#waivedZones.has(zone));
    const gateways = isOwn && !request.gatewayDrain?.isUndo ? this.#listNewGateways(request) : [];
    const underlayNotes = describeUntestedUnderlay(gateways);
    return { isOwn, lagging, findings, underlayNotes, ...(peers.length > 0 && { notes }) };
  }

  /** Finds the zones that have not followed, and tests whether the previous gateways can carry the traffic again. */
  async assessRollback(
    { request, faults }: ExpectedChange,
    { move }: VerificationFacts,
    signal: AbortSignal,
  ): Promise<NonNullable<VerificationFacts["fallback"]>> {
    const moves = [...this.#moves.values()];
    const lagging = move?.lagging ?? [];
    const listUsers = async () => {
      this.recordBindings(await this.#session.refresh());
      return [...new Set([...this.#previousUsers, ...lagging])];
    };
    // A zone that runs from cron is expected to follow later.
    const mayRollBack = !request.gatewayDrain?.isUndo && this.#cronZones.size === 0 && !signal.aborted;
    const canRollBack =
      mayRollBack &&
      (await listUsers()).length > 0 &&
      (await this.#selectWorkingMoves(moves, faults, signal)).length === moves.length;
    const users = await listUsers();
    if (users.length === 0) return { users, canRollBack: false, advice: [] };
    return { users, canRollBack, advice: this.#describeReversal(request, lagging) };
  }

  /** Restores the gateway settings without the writer lock, because traffic is being lost. */
  async rollBack(
    { gatewayDrain: { reversal } = {} }: ChangeRequest,
    facts: VerificationFacts,
    verifyReturn: (request: ChangeRequest) => Promise<Verification>,
  ): Promise<NonNullable<VerificationFacts["rollback"]>> {
    const session = this.#session;
    const { timeout } = this.#options;
    const moves = [...this.#moves.values()];
    const keep = (text: string) => ({ isRestored: false, findings: [{ zone: null, text }] });
    // Check this before `catchUp`, because the session discards the rows of IC-SB if it fails to catch up.
    const wasPublished = this.#isPublished();
    const outage = await session.catchUp(timeout).then(() => null, getErrorMessage);
    if (wasPublished && !session.deployment().isAvailable("icSb"))
      return keep(
        "not rolled back: IC-SB became unreachable after it showed the move, so other zones may have followed",
      );
    const edits = reversal?.edit ? [reversal.edit] : buildReturnEdits(this.#steps, moves);
    if (edits.length === 0)
      return keep("not rolled back: the rows that selected the previous gateways were deleted");
    try {
      for (const edit of edits) await commitReversal(session, edit, timeout);
    } catch (error) {
      return keep(`cannot restore the previous gateways: ${getErrorMessage(error)}`);
    }

    const findPendingReason = (deployment: DeploymentState) => describePendingReturn(deployment, moves);
    const restored = outage === null ? await verifyReturn({ edits: [], findPendingReason }) : null;
    const findings = listFindings(facts);
    const known = new Set(findings.map(({ text }) => text));
    const remaining = restored?.findings ?? [{ zone: null, text: `the outcome is unverified: ${outage}` }];
    const afterwards = remaining
      .filter(({ text }) => restored?.result !== "unverified" && !known.has(text))
      .map((problem) => ({ ...problem, text: `after the rollback, ${problem.text}` }));
    const [zones] = summarizeNames("zone", facts.fallback?.users ?? []);
    const [ports] = summarizeNames("port", [...this.#moves.keys()]);
    const [gateways] = summarizeNames("gateway", [...new Set(moves.map(({ from }) => from))]);
    const use = outage !== null || hasLaggingPeer(facts) ? "may still have used" : "still used";
    const state = reversal?.state ?? "any other part of the change remains applied";
    const text = `restored the gateway settings of ${ports}, because ${zones} ${use} ${gateways}; ${state}`;
    return { isRestored: true, findings: [{ zone: null, text }, ...findings, ...afterwards] };
  }

  /** Returns the peers that are waived or do not respond. */
  async #testPeers(peers: readonly string[]): Promise<ZoneProblem[]> {
    const untested = peers.filter((peer) => !this.#silentPeers.has(peer));
    for (const [zone, failure] of await this.#probePeers(untested, this.#options.signal))
      this.#silentPeers.set(zone, failure);
    return peers.flatMap((zone) => {
      const reason = this.#waivedZones.has(zone) ? "is not tested" : this.#silentPeers.get(zone);
      if (reason === undefined) return [];
      const text = `traffic from this peer may be lost: its controller ${reason}`;
      return { zone, text, waiver: getZoneWaiver(zone) };
    });
  }

  /** Returns the failure of each peer that is not waived, as a text that follows the words "the controller". */
  async #probePeers(
    peers: readonly string[],
    signal: AbortSignal | undefined,
    awaitedGateways?: readonly string[],
  ): Promise<Map<string, string>> {
    const { dryRun, timeout } = this.#options;
    const zones = peers.filter((peer) => !this.#waivedZones.has(peer));
    if (zones.length === 0) return new Map();
    const probed = await this.#session.probe({ timeout, signal, zones, awaitedGateways, increment: !dryRun });
    return new Map(
      zones.flatMap((zone) => {
        const controller = probed.zones.find((liveness) => liveness.zone === zone)?.controller;
        // Database files record no process, so the plan assumes that all of them work.
        if (isPresumedWorking(controller) || (controller && isOffline(controller))) return [];
        return [[zone, controller?.text ?? "was not tested: IC-SB cannot be read"] as const];
      }),
    );
  }

  /**
   * Selects the moves whose previous gateway can carry traffic. Omits a move if that gateway has failed or
   * was removed from SB, or if IC-SB did not bind the port to it.
   */
  async #selectWorkingMoves(
    moves: readonly PortMove[],
    faults: readonly Probed[],
    signal = this.#options.signal,
  ): Promise<PortMove[]> {
    const { timeout, dryRun } = this.#options;
    const deployment = this.#session.deployment();
    const getKey = ({ zone, from }: PortMove) => joinKey(zone, from);
    // A gateway receives the probe through its zone's ovn-northd.
    const isTestable = ({ zone }: PortMove) =>
      deployment.getConfigIndex(zone) >= 0 &&
      !faults.some((fault) => fault.kind === "northd" && fault.zone === zone);
    const gateways = [...new Map(moves.filter(isTestable).map((move) => [getKey(move), move])).values()].map(
      ({ zone, from: chassis }) =>
        ({ zone, kind: "gateway", chassis, configIndex: deployment.getConfigIndex(zone) }) as const,
    );
    const probed = await probeComponents(this.#session, gateways, { timeout, increment: !dryRun, signal });
    const failed = new Set(
      probed.flatMap(({ zone, chassis, liveness }) =>
        liveness.state === "not-working" ? joinKey(zone, chassis) : [],
      ),
    );
    const { loadedZones } = await this.#session.refresh();
    const isRemoved = ({ zone, from }: PortMove) =>
      loadedZones.get(zone)?.view.sbIndexes.chassisByName.has(from) === false;
    return moves.filter((move) => move.isPublished && !isRemoved(move) && !failed.has(getKey(move)));
  }

  /** Returns the gateways to which the ports have moved, as last seen in IC-SB. */
  #listNewGateways({ gatewayDrain }: ChangeRequest): string[] {
    const ports = [...this.#moves.keys(), ...(gatewayDrain?.awaitedPorts ?? [])];
    return [...new Set(ports.flatMap((port) => this.#findNewGateway(port) ?? []))];
  }

  #findNewGateway(port: string): string | null {
    const gateway = this.#session.deployment().ic.icSbIndexes.portByName.get(port)?.gateway;
    return gateway && gateway !== this.#moves.get(port)?.from ? gateway : null;
  }

  #isPublished(): boolean {
    const deployment = this.#session.deployment();
    const isDeleted = (port: string) =>
      deployment.isAvailable("icSb") && !deployment.ic.icSbIndexes.portByName.has(port);
    return [...this.#moves.keys()].every((port) => isDeleted(port) || this.#findNewGateway(port) !== null);
  }

  /** Names the commands that move the ports back, with the waivers that they need. */
  #describeReversal(
    { gatewayDrain: { reversal } = {} }: ChangeRequest,
    lagging: readonly string[],
  ): Problem[] {
    const waivers = [...lagging.map(getZoneWaiver), ...[...this.#cronZones].map(getCronWaiver)];
    const describe = (ports: readonly string[], argv: readonly string[] | null): Problem => ({
      zone: null,
      text: `traffic to ${summarizeNames("port", ports).join()} may be lost until every zone has followed the move`,
      hints: [
        argv === null
          ? "to reverse the move, restore the previous chassis of the port"
          : {
              text: "to reverse the move, if the previous gateway works",
              argv: [...argv, ...waivers.flatMap((waiver) => ["--allow", waiver])],
            },
      ],
    });
    return reversal === undefined
      ? [...this.#moves.values()].map(({ port, reverseArgv }) => describe([port], reverseArgv))
      : [describe([...this.#moves.keys()], reversal.argv)];
  }
}

/** Returns the note that a change has not tested the underlay of some gateways. Without gateways, the list is empty. */
export function describeUntestedUnderlay(gateways: readonly string[]): string[] {
  return summarizeNames("gateway", gateways).map(
    (names) =>
      `Not tested: the underlay of ${names}. To test it now, run there: ${suggestCommand("gateway", "ping")}`,
  );
}

type ZoneProblem = Problem & { readonly zone: string };

function describeCronRisk({ zone }: Probed): ZoneProblem {
  const text = "the zone runs from cron, so moving a port interrupts its traffic until the next runs of sync";
  return { zone, text, waiver: getCronWaiver(zone) };
}

function listMovePeers(moves: readonly PortMove[]): string[] {
  return [...new Set(moves.flatMap(({ peers }) => peers))];
}

/** Returns the readable zones that still bind a moved port to its previous gateway. */
function listPreviousUsers(deployment: DeploymentState, moves: readonly PortMove[]): string[] {
  return moves.flatMap(({ port, from }) =>
    listPortBindings(deployment, [port]).flatMap(({ zone, chassis }) => (chassis === from ? zone : [])),
  );
}

/** Returns the reason why a port is not back on its previous gateway, or null if all ports are. */
function describePendingReturn(deployment: DeploymentState, moves: readonly PortMove[]): string | null {
  for (const { port, from } of moves) {
    const published = { zone: "IC-SB", chassis: deployment.ic.icSbIndexes.portByName.get(port)?.gateway };
    const other = [...listPortBindings(deployment, [port]), published].find(
      ({ chassis }) => chassis !== from,
    );
    if (other !== undefined) return `${other.zone} does not bind port ${port} to ${from} yet`;
  }
  return null;
}

/** Returns the message of an expected failure, and throws any other error again. */
function getErrorMessage(error: unknown): string {
  if (error instanceof ProblemError || error instanceof OvsdbError) return error.message;
  throw error;
}
