// Drains and undrains a gateway. Each change is a single transaction in the NB of the gateway's zone.

import type { Uuid } from "ovsdb-client-ts";
import { isIcGateway, listGatewayChassis } from "#core/model/gateways/chassis";
import { findSavedPriority } from "#core/model/gateways/gateways";
import { hasGatewayDrainRecord, listDrainedGateways } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { IS_REMOTE_KEY } from "#core/schema/keys/index";
import { is, requireArguments } from "#core/util/arguments";
import { listLocalNames } from "#core/util/local-names";
import { findClosestMatch } from "#core/util/nearest";
import { ProblemError } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { findView, isLoaded, isPeer } from "#deployment/state/deployment-state";
import type {
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeScope,
  ChangeSession,
} from "../pipeline/index.ts";
import {
  applyUndo,
  CHANGE_OPTIONS,
  ChangeError,
  describeUntestedUnderlay,
  getZoneWaiver,
  listPortBindings,
  listWaivedZones,
  SESSION,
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
  listUnattachedPorts,
} from "./drain-checks.ts";
import { setGatewayDrained } from "./gateway-drain.ts";
import type { Round } from "./planned-ports.ts";
import { applyInRounds } from "./planned-ports.ts";

/**
 * Moves all transit ports off a gateway, and waits until every other zone has the new bindings, like
 * `ovn-icctl gateway drain`. `name` is the chassis name or the hostname, optionally after `ZONE/`.
 *
 * If a zone still uses the gateway when the wait ends, and the gateway has not failed, the previous priorities
 * are restored, and the result of the verification is `rolled-back`. A peer counts as such a zone unless its
 * controller confirms the move, or `allow` has `unreachable-zone=NAME`.
 *
 * Ports that arrive after planning get up to three further plans, for which `reporter.confirm` is not called again.
 * With `expectedDigest`, they are not moved. If such ports remain, the result is `incomplete`.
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
  requireArguments(arguments, { session: SESSION, name: is.name, options: CHANGE_OPTIONS });
  const buildRequest = async ({ zone, chassis, rows, isLate, isPlanned }: Round): Promise<ChangeRequest> => {
    const argv = suggestArgv("gateway", "undrain", chassis);
    return {
      edits: [buildEdit(zone.name, chassis, true, rows)],
      errors: findDrainErrors(session.deployment(), zone, chassis, isPlanned),
      warnings: [
        ...(isLate ? [] : findResetWarnings(zone, chassis, "draining the gateway again", isPlanned)),
        ...findMoveWarnings(zone, chassis, true, await listUnattachedPorts(session, zone, chassis)),
      ],
      gatewayDrain: {
        // A late round or a repeated drain rolls back only its own ports, because the earlier moves have succeeded.
        reversal: hasGatewayDrainRecord(zone.view, chassis)
          ? { argv }
          : { argv, edit: buildEdit(zone.name, chassis, false), state: `${chassis} is not drained` },
        awaitedPorts: listMovedPorts(zone, chassis),
      },
      scopes: listScopes(zone, chassis),
      findPendingReason: (deployment) =>
        describePendingDrain(deployment, zone.name, chassis, listWaivedZones(options.allow), isPlanned),
      findRevert: (deployment) => findDrainRevert(deployment, zone.name, chassis, isPlanned),
      // A zone that runs `sync` from cron keeps using the gateway until its next run. Wait for the whole
      // timeout, so that the operator has time to run `sync` there.
      waitsForCron: true,
    };
  };
  const result = await applyInRounds(
    session,
    { isDrain: true, resolveGateway: () => resolveGateway(session, name, true), buildRequest },
    options,
  );
  const { status, verification } = result;
  if (status !== "unchanged" || verification?.result !== "pending") return result;
  const incomplete = {
    zone: null,
    text: `an earlier drain of ${name} is incomplete, and this run does not restore the priorities`,
    hints: [
      {
        text: `to restore them, if ${name} can return to service`,
        argv: suggestArgv("gateway", "undrain", name),
      },
    ],
  };
  return { ...result, verification: { ...verification, findings: [...verification.findings, incomplete] } };
}

/**
 * Restores the priorities of a drained gateway, and waits until its ports are back in every zone, like
 * `ovn-icctl gateway undrain`. `name` is the chassis name or the hostname, optionally after `ZONE/`.
 *
 * If an IC database or the zone's SB cannot be read, only the zone's NB is used, and the result is not `verified`.
 * It is `pending` unless the controller of each peer confirms the move, or `allow` has `unreachable-zone=NAME`.
 * The gateway's underlay is not tested, which `verification.notes` states.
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
  requireArguments(arguments, { session: SESSION, name: is.name, options: CHANGE_OPTIONS });
  const gateway = findLocalGateway(await session.refresh(), name);
  const undo = () => {
    const outage = gateway && describeOutage(session, gateway.zone);
    if (!outage) return null;
    const { zone, chassis, isDrained } = gateway;
    if (!isDrained)
      throw new ProblemError(
        `gateway ${chassis} is not drained; the state of its ports is unknown: ${outage}`,
        {
          code: "unreachable",
        },
      );
    return applyUndo(
      session,
      buildEdit(zone, chassis, false),
      outage,
      suggestArgv("gateway", "drain", chassis),
      options,
    );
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
  const result = await (undo() ?? applyUndrain(session, name, options).catch(retry));
  const { status, verification } = result;
  if (status !== "applied" || verification === null) return result;
  const notes = [...(verification.notes ?? []), ...describeUntestedUnderlay([gateway?.chassis ?? name])];
  return { ...result, verification: { ...verification, notes } };
}

/**
 * Finds a gateway by its chassis name or hostname, without using the IC databases. Drained gateways take
 * precedence over other matches. NB records their chassis names, so those names are found even if SB is
 * unreadable. Returns undefined if there is no match, or if the name is ambiguous.
 */
function findLocalGateway({ zones }: DeploymentState, name: string) {
  const all = [...zones.values()].flatMap((state) => {
    if (isPeer(state)) return [];
    const { name: zone, rows } = state;
    const chassisRows = [...rows.sb.table("Chassis")];
    const names = listLocalNames(zone, name);
    const onHost = chassisRows.filter(({ hostname }) => names.includes(hostname));
    const registered = chassisRows.filter((row) => isIcGateway(row) && !IS_REMOTE_KEY.get(row));
    return [...rows.nb.table("NB_Global")].flatMap(({ options }) => {
      const drained = listDrainedGateways(options);
      // An incomplete undrain has removed the mark, but left some saved priorities.
      const isPartlyDrained = (chassis: string) =>
        drained.length === 0 &&
        [...rows.nb.table("Gateway_Chassis"), ...rows.nb.table("HA_Chassis")].some(
          (row) => row.chassis_name === chassis && findSavedPriority(row) !== undefined,
        );
      return [...new Set([...drained, ...registered.map((row) => row.name)])]
        .filter((chassis) => names.includes(chassis) || onHost.some((row) => row.name === chassis))
        .map((chassis) => ({
          zone,
          chassis,
          isDrained: drained.includes(chassis) || isPartlyDrained(chassis),
        }));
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
  // Reject the name before waiting for the writer lock, which an outage makes unavailable.
  resolveGateway(session, name, false);
  // A lost zone must not prevent an undo.
  const lost = [...session.deployment().zones.values()].filter((zone) => !isLoaded(zone) && !isPeer(zone));
  const allow = [...(options.allow ?? []), ...lost.map((lostZone) => getZoneWaiver(lostZone.name))];
  return applyInRounds(
    session,
    {
      isDrain: false,
      resolveGateway: () => resolveGateway(session, name, false),
      buildRequest: (round) => buildUndrainRequest(session, round, allow),
    },
    { ...options, allow },
  );
}

function buildUndrainRequest(
  session: ChangeSession,
  { zone, chassis, rows, isPlanned }: Round,
  allow: readonly string[],
): ChangeRequest {
  const bindings = listPortBindings(session.deployment(), listMovingPorts(zone, chassis, false));
  const following = new Set(bindings.flatMap((bound) => (bound.chassis === chassis ? [] : bound.zone)));
  return {
    edits: [buildEdit(zone.name, chassis, false, rows)],
    gatewayDrain: {
      isUndo: true,
      reversal: { argv: suggestArgv("gateway", "drain", chassis) },
      awaitedPorts: listMovingPorts(zone, chassis, true),
    },
    warnings: [
      ...findResetWarnings(zone, chassis, "keeping the values that the other client set"),
      ...findMoveWarnings(zone, chassis, false),
    ],
    // A zone that never followed the drain already uses the gateway. So may a sender without ovn-controller.
    isOptional: ({ kind, zone, isSender = false }) =>
      isSender || (kind !== "gateway" && !following.has(zone)),
    scopes: listScopes(zone, chassis),
    findPendingReason: (deployment) =>
      describePendingUndrain(deployment, zone.name, chassis, listWaivedZones(allow), isPlanned),
  };
}

function listScopes({ name: zone, view }: LoadedZone, chassis: string): ChangeScope[] {
  return listGatewayTransits(view, chassis).map((transit) => ({ zone, transit }));
}

function buildEdit(
  zone: string,
  chassis: string,
  isDrained: boolean,
  only?: ReadonlySet<Uuid>,
): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone,
    skipsDeletedRows: true,
    fill: (txn) => setGatewayDrained(txn, chassis, isDrained, only),
  };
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
  const findBy = (key: "chassis" | "hostname") =>
    gateways.filter((gateway) => listLocalNames(gateway.zone.name, name).includes(gateway[key]));
  const named = findBy("chassis");
  const matches = named.length > 0 ? named : findBy("hostname");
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
    // These getters throw if an IC database cannot be read. The list of gateways is then incomplete, so
    // "unknown gateway" would be the wrong error.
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
