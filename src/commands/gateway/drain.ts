// `gateway drain` and `gateway undrain`. Each command is a single transaction in the NB of the gateway's zone.

import type { DatabaseEdit } from "#core/admin/index";
import { ConflictError, setGatewayDrained } from "#core/admin/index";
import type { ChangeRequest } from "#core/change/index";
import { listGatewayChassis } from "#core/diagnostics/fixes";
import { listDrainedGateways } from "#core/model/index";
import type { LoadedZone } from "#core/state/fleet-state";
import { findClosestMatch } from "#core/util/nearest";
import type { WriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import type { ChangeSession } from "../shared/change/session.ts";
import { withChangeSession } from "../shared/change/session.ts";
import { CommandError } from "../shared/index.ts";
import {
  describePendingDrain,
  describePendingMove,
  findDrainErrors,
  findDrainRevert,
  findMoveWarnings,
  findResetWarnings,
} from "./drain-checks.ts";

/** Moves all transit ports off a gateway, and waits until every other zone has the new bindings. */
export function drainGateway(name: string, options: WriteOptions): Promise<number> {
  return withChangeSession(options, (session) => {
    const buildRequest = (): ChangeRequest => {
      const { zone, chassis } = resolveGateway(session, name);
      return {
        edits: [buildEdit(zone, chassis, true)],
        errors: findDrainErrors(zone, chassis),
        warnings: [
          ...findResetWarnings(zone, chassis, "draining the gateway again"),
          ...findMoveWarnings(zone, chassis, true),
        ],
        findPendingReason: (fleet) => describePendingDrain(fleet, zone.name, chassis),
        findRevert: (fleet) => findDrainRevert(fleet, zone.name, chassis),
      };
    };
    return runChange("gateway drain", session, buildRequest, options);
  });
}

/** Restores the priorities of a drained gateway, and waits until every other zone has the new bindings. */
export function undrainGateway(name: string, options: WriteOptions): Promise<number> {
  return withChangeSession(options, (session) => {
    const buildRequest = (): ChangeRequest => {
      const { zone, chassis } = resolveGateway(session, name);
      return {
        edits: [buildEdit(zone, chassis, false)],
        warnings: [
          ...findResetWarnings(zone, chassis, "keeping the values that the other client set"),
          ...findMoveWarnings(zone, chassis, false),
        ],
        findPendingReason: (fleet) => describePendingMove(fleet, zone.name, chassis),
      };
    };
    return runChange("gateway undrain", session, buildRequest, options);
  });
}

function buildEdit({ name, view }: LoadedZone, chassis: string, isDrained: boolean): DatabaseEdit<"nb"> {
  const listOthers = (options: ReadonlyMap<string, string>) =>
    JSON.stringify(listDrainedGateways(options).filter((other) => other !== chassis));
  const validated = listOthers(view.options);
  return {
    database: "nb",
    zone: name,
    fill: (txn) => {
      // Two concurrent drains must not each count on the other gateway to take over.
      for (const { options } of txn.rows("NB_Global"))
        if (listOthers(options) !== validated)
          throw new ConflictError("another gateway was drained or undrained after planning");
      setGatewayDrained(txn, chassis, isDrained);
    },
  };
}

/**
 * Finds a gateway by its chassis name, or else by its hostname. A drained gateway is found even if its chassis
 * is no longer registered.
 *
 * @throws CommandError if the name is unknown or ambiguous, or the gateway's zone cannot be read
 */
function resolveGateway(session: ChangeSession, name: string): { zone: LoadedZone; chassis: string } {
  const { zones, ic } = session.fleet();
  const gateways = [...zones.values()].flatMap((zone) => {
    const { view, row } = zone;
    const rows =
      view === null
        ? [...ic.icSb.Gateway].filter(({ availability_zone }) => availability_zone === row?._uuid)
        : listGatewayChassis({ view });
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
  if (match === undefined) {
    const closest = findClosestMatch(
      name,
      gateways.flatMap(({ chassis, hostname }) => [chassis, hostname]),
    );
    const hint = closest === undefined ? "ovn-icctl gateway list" : `did you mean "${closest}"?`;
    throw new CommandError(`unknown gateway "${name}"\nhint: ${hint}`);
  }
  if (matches.length > 1) {
    const all = matches.map(({ zone, chassis }) => `${chassis} in ${zone.name}`).sort();
    const hint = named.length > 0 ? "give each chassis a unique name" : "use the chassis name";
    throw new CommandError(`gateway "${name}" is ambiguous: it matches ${all.join(", ")}\nhint: ${hint}`);
  }
  const { zone, chassis } = match;
  for (const database of ["nb", "sb"] as const) session.openZone(database, zone.name);
  if (zone.view === null) throw new CommandError(`cannot read the databases of zone ${zone.name}`);
  return { zone: { ...zone, view: zone.view }, chassis };
}
