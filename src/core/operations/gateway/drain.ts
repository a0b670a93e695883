// Drains and undrains a gateway. Each change is a single transaction in the NB of the gateway's zone.

import { OvsdbError } from "ovsdb-client-ts";
import { findUnresponsiveChassis } from "#core/analysis/status/ping-chassis";
import { listGatewayChassis } from "#core/deployment/chassis";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import type { DatabaseEdit } from "#core/model/database-edit";
import { listDrainedGateways } from "#core/model/index";
import { findClosestMatch } from "#core/util/nearest";
import { shellQuote } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { ChangeOptions, ChangeRequest, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import { applyChange } from "../pipeline/index.ts";
import {
  describePendingDrain,
  describePendingUndrain,
  findDrainErrors,
  findDrainRevert,
  findMoveWarnings,
  findResetWarnings,
  listReceivingGateways,
} from "./drain-checks.ts";
import { setGatewayDrained } from "./gateway-drain.ts";

/** The maximum time to wait for ovn-controller on a gateway that is about to receive a port. */
const MAX_GATEWAY_RESPONSE_MS = 10_000;

/**
 * Moves all transit ports off a gateway, and waits until every other zone has the new bindings, like
 * `ovn-icctl gateway drain`. `name` is the chassis name or the hostname.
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
  const buildRequest = async (): Promise<ChangeRequest> => {
    const unresponsive = await checkReceivingGateways(session, name, true, options);
    const { zone, chassis } = resolveGateway(session, name, true);
    return {
      edits: [buildEdit(zone, chassis, true)],
      errors: [...findDrainErrors(session.fleet(), zone, chassis), ...unresponsive],
      warnings: [
        ...findResetWarnings(zone, chassis, "draining the gateway again"),
        ...findMoveWarnings(zone, chassis, true),
      ],
      findPendingReason: (fleet) => describePendingDrain(fleet, zone.name, chassis),
      findRevert: (fleet) => findDrainRevert(fleet, zone.name, chassis),
    };
  };
  return applyChange(session, buildRequest, options);
}

/**
 * Restores the priorities of a drained gateway, and waits until its ports are back in every zone, like
 * `ovn-icctl gateway undrain`. `name` is the chassis name or the hostname.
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
  const buildRequest = async (): Promise<ChangeRequest> => {
    const errors = await checkReceivingGateways(session, name, false, options);
    const { zone, chassis } = resolveGateway(session, name, false);
    return {
      edits: [buildEdit(zone, chassis, false)],
      errors,
      warnings: [
        ...findResetWarnings(zone, chassis, "keeping the values that the other client set"),
        ...findMoveWarnings(zone, chassis, false),
      ],
      findPendingReason: (fleet) => describePendingUndrain(fleet, zone.name, chassis),
    };
  };
  return applyChange(session, buildRequest, options);
}

/**
 * Reports the gateways that would receive a port but whose ovn-controller does not respond. If Open vSwitch
 * is still running on such a gateway, BFD stays up, so the active gateway stops forwarding the port's
 * traffic. Dry runs skip this check because it writes to NB.
 */
async function checkReceivingGateways(
  session: ChangeSession,
  name: string,
  isDrain: boolean,
  { dryRun, force, timeout = session.timeout }: ChangeOptions,
): Promise<Problem[]> {
  const { zone, chassis } = resolveGateway(session, name, isDrain);
  const receiving = listReceivingGateways(zone, chassis, isDrain);
  const { nb, sb } = session.getZoneEndpoints(zone.name) ?? {};
  if (dryRun || force || receiving.length === 0 || !nb || !sb) return [];
  const waitMs = Math.min(timeout, MAX_GATEWAY_RESPONSE_MS);
  try {
    return (await findUnresponsiveChassis({ nb, sb }, receiving, waitMs)).map((gateway) => ({
      zone: zone.name,
      text: `gateway ${gateway} cannot take over: its ovn-controller did not acknowledge nb_cfg within ${waitMs / 1000} s`,
      hints: [`check that ovn-controller is running on ${gateway}, and that ovn-northd is running`],
    }));
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    return [
      { zone: zone.name, text: `cannot check ovn-controller on ${receiving.join(", ")}: ${error.message}` },
    ];
  }
}

function buildEdit({ name }: LoadedZone, chassis: string, isDrained: boolean): DatabaseEdit<"nb"> {
  return { database: "nb", zone: name, fill: (txn) => setGatewayDrained(txn, chassis, isDrained) };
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
  const { zones, ic } = session.fleet();
  const gateways = [...zones.values()].flatMap((zone) => {
    const { view, row } = zone;
    const rows =
      view === null
        ? [...ic.icSb.Gateway].filter(({ availability_zone }) => availability_zone === row?._uuid)
        : listGatewayChassis(view);
    const hostnames = new Map(rows.map((gateway) => [gateway.name, gateway.hostname]));
    const drained = view === null ? [] : listDrainedGateways(view.options);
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
    const command = shellQuote(["ovn-icctl", "az", isDrain ? "drain" : "undrain", name]);
    throw new ProblemError(`"${name}" is a zone, not a gateway`, {
      hints: [`for the whole zone, run ${command}; to find a gateway, run ovn-icctl gateway list`],
    });
  }
  if (match === undefined) {
    const closest = findClosestMatch(
      name,
      gateways.flatMap(({ chassis, hostname }) => [chassis, hostname]),
    );
    const hint =
      closest === undefined ? { argv: ["ovn-icctl", "gateway", "list"] } : `did you mean "${closest}"?`;
    throw new ProblemError(`unknown gateway "${name}"`, { hints: [hint] });
  }
  if (matches.length > 1) {
    const all = matches.map(({ zone, chassis }) => `${chassis} in ${zone.name}`).sort();
    const hint = named.length > 0 ? "give each chassis a unique name" : "use the chassis name";
    throw new ProblemError(`gateway "${name}" is ambiguous: it matches ${all.join(", ")}`, { hints: [hint] });
  }
  const { zone, chassis } = match;
  for (const database of ["nb", "sb"] as const) session.openZone(database, zone.name);
  if (zone.view === null) throw new ProblemError(`cannot read the databases of zone ${zone.name}`);
  return { zone: { ...zone, view: zone.view }, chassis };
}
