/**
 * Divides a drain or undrain into rounds. Each round commits only the ports that it has planned, so that a platform
 * can add ports meanwhile. Such a *late port* is left to the next round.
 */

import type { Uuid } from "ovsdb-client-ts";
import { findSavedPriority, getConfiguredPriority } from "#core/model/gateways/gateways";
import type { Problem } from "#core/util/problem";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { LoadedZone } from "#deployment/state/deployment-state";
import type {
  ApprovedPlan,
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeSession,
  Verification,
} from "../pipeline/index.ts";
import { applyChange } from "../pipeline/index.ts";
import type { AssignedPort, PortFilter } from "./drain-checks.ts";
import { listAssignedTransitPorts, needsDrain } from "./drain-checks.ts";

/** The maximum number of rounds for late ports. */
const MAX_LATE_ROUNDS = 3;
/** The results that report success. Only these are followed by another round. */
const SUCCESSFUL_RESULTS: readonly Verification["result"][] = ["verified", "unverified", "scheduled"];

/** The ports of one round. */
export interface Round {
  readonly zone: LoadedZone;
  readonly chassis: string;
  /** Whether the round follows an earlier one. */
  readonly isLate: boolean;
  /** Selects the ports of this round and of the earlier ones, which verification covers. */
  readonly isPlanned: PortFilter;
  /** The Gateway_Chassis and HA_Chassis rows of the ports that the round may change. */
  readonly rows: ReadonlySet<Uuid>;
}

/** A drain or undrain. */
interface GatewayChange {
  readonly isDrain: boolean;
  resolveGateway(): Pick<Round, "zone" | "chassis">;
  buildRequest(round: Round): ChangeRequest | Promise<ChangeRequest>;
}

/**
 * Applies a drain or undrain, and then repeats it for the late ports, unless the plan was approved in advance. If
 * late ports remain, the result is `incomplete`.
 */
export function applyInRounds(
  session: ChangeSession,
  change: GatewayChange,
  options: ChangeOptions,
): Promise<ChangeResult> {
  // Within one operation, the session keeps the rows that the first round has read.
  return session.live.runOperation(() => runRounds(session, change, options));
}

async function runRounds(
  session: ChangeSession,
  { isDrain, resolveGateway, buildRequest }: GatewayChange,
  options: ChangeOptions,
): Promise<ChangeResult> {
  /** The names of the ports that the completed rounds have covered. */
  let done = new Set<string>();
  // After an undrain, a gateway that is not registered can no longer be resolved.
  let gateway = { zone: "", chassis: "" };
  const applyRound = async (isLate: boolean, isConfirmed: boolean) => {
    let planned = done;
    const build = (approved: ApprovedPlan | undefined) => {
      const { zone, chassis } = resolveGateway();
      gateway = { zone: zone.name, chassis };
      const ports = listAssignedTransitPorts(zone.view, chassis).filter(({ name }) => !done.has(name));
      const rows = new Set(
        approved?.steps.flatMap((step) => step.rows.flatMap(({ uuid }) => (uuid as Uuid | null) ?? [])) ??
          (isLate ? ports.flatMap(listGatewayRows) : listZoneGatewayRows(session, zone)),
      );
      const isCovered = (port: AssignedPort) =>
        listGatewayRows(port).some((uuid) => rows.has(uuid)) || !needsChange(port, isDrain);
      const names = new Set([...done, ...ports.filter(isCovered).map(({ name }) => name)]);
      // After a prompt, the first plan is committed. The second one only shows that it still applies.
      if (approved === options.approvedPlan) planned = names;
      return buildRequest({ zone, chassis, isLate, rows, isPlanned: ({ name }) => names.has(name) });
    };
    const result = await applyChange(session, build, { ...options, isConfirmed });
    if (result.verification !== null) done = planned;
    return result;
  };

  let result = await applyRound(false, false);
  let failures: Problem[] = [];
  for (let round = 1; ; round++) {
    const { verification, steps, status } = result;
    if (verification === null || !SUCCESSFUL_RESULTS.includes(verification.result)) return result;
    const { zone, chassis } = gateway;
    const view = (await session.refresh()).loadedZones.get(zone)?.view;
    if (view === undefined) {
      const findings = [
        { zone, text: "cannot check for new ports: the zone's databases can no longer be read" },
      ];
      return { ...result, verification: { ...verification, result: "pending", findings } };
    }
    const late = listAssignedTransitPorts(view, chassis)
      .filter((port) => !done.has(port.name) && needsChange(port, isDrain))
      .map(({ name }) => name);
    if (late.length === 0) return result;
    const isStopped = options.expectedDigest !== undefined || options.signal?.aborted || failures.length > 0;
    if (isStopped || round > MAX_LATE_ROUNDS) {
      const findings = [
        describeLatePorts(zone, chassis, late, isDrain),
        ...failures,
        ...verification.findings,
      ];
      return { ...result, verification: { ...verification, result: "incomplete", findings } };
    }
    try {
      const next = await applyRound(true, status === "applied");
      if (next.verification === null) failures = [{ zone: null, text: "their plan was not confirmed" }];
      else
        result = {
          ...next,
          status: status === "applied" ? status : next.status,
          steps: [...steps, ...next.steps],
          verification: next.verification.result === "verified" ? verification : next.verification,
        };
    } catch (error) {
      // The earlier rounds remain applied, so their result must be returned.
      if (error instanceof ProblemError)
        failures = [
          { zone: null, text: `cannot change these ports: ${error.message}`, hints: getErrorHints(error) },
        ];
      else if (!options.signal?.aborted) throw error;
    }
  }
}

/** Checks whether a port is not in the state that a drain or undrain leaves. */
function needsChange(port: AssignedPort, isDrain: boolean): boolean {
  if (isDrain) return needsDrain(port);
  const { gateways, own } = port;
  const { chassis } = own;
  const { candidates } = gateways;
  // While another gateway of the port is drained, the saved priorities can be due to that gateway.
  if (candidates.some((other) => other.isDrained && other.chassis !== chassis))
    return own.priority < getConfiguredPriority(own.row);
  return candidates.some(({ row }) => findSavedPriority(row) !== undefined);
}

function listGatewayRows({ gateways }: AssignedPort): Uuid[] {
  return gateways.candidates.map(({ row }) => row._uuid);
}

/** Includes the rows of detached ports, whose priorities an undrain restores too. */
function listZoneGatewayRows(session: ChangeSession, { name }: LoadedZone): Uuid[] {
  const nb = session.openZone("nb", name);
  return [...nb.table("Gateway_Chassis"), ...nb.table("HA_Chassis")].map(({ _uuid }) => _uuid);
}

function describeLatePorts(
  zone: string,
  chassis: string,
  ports: readonly string[],
  isDrain: boolean,
): Problem {
  const verb = isDrain ? "drain" : "undrain";
  const state = isDrain
    ? `can still be active on ${chassis}; do not shut down ${chassis}`
    : "kept the priorities of the drain";
  return {
    zone,
    text: `${summarizeNames("port", ports).join()} arrived after the ${verb} was planned, and ${state}`,
    hints: [{ text: `run the ${verb} again`, argv: suggestArgv("gateway", verb, chassis) }],
  };
}
