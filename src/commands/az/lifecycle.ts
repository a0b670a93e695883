// The `az` subcommands that write. They change the zone's NB if its controller is expected to act, and IC-SB
// if the controller is gone.

import type { DatabaseEdit } from "#core/admin/index";
import { adoptZoneRow, deleteZoneRows, setZoneDrained, setZoneName } from "#core/admin/index";
import type { ChangeProblem, ChangeRequest } from "#core/change/index";
import type { FleetState } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote } from "#core/util/printable";
import type { WriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import type { ChangeSession } from "../shared/change/session.ts";
import { withChangeSession } from "../shared/change/session.ts";
import { describeRelabeling } from "../shared/databases/endpoints.ts";
import { CommandError } from "../shared/index.ts";
import { describeDependents, findZoneDependents, listBackendRenameCommands } from "./dependents.ts";

/** Withdraws a zone's routes and waits until no zone uses them. With `undo`, advertises them again. */
export function drainZone(zone: string, options: WriteOptions, undo = false): Promise<number> {
  const edit: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => setZoneDrained(txn, undo) };
  const request: ChangeRequest = {
    edits: [edit],
    findPendingReason: (fleet) => (undo ? null : describeRemainingRoutes(fleet, zone)),
  };
  const command = undo ? "az undrain" : "az drain";
  return withChangeSession(options, (session) => runChange(command, session, () => request, options));
}

function describeRemainingRoutes(fleet: FleetState, name: string): string | null {
  const { advertised, learned, hasStaleRoutes } = findZoneDependents(fleet, name);
  if (advertised > 0) return `${name} still advertises ${formatCountedNoun(advertised, "route")}`;
  const [zone] = learned.keys();
  return zone !== undefined || hasStaleRoutes ? `${zone ?? "a zone"} still has learned routes` : null;
}

export function decommissionZone(zone: string, options: WriteOptions): Promise<number> {
  const edit: DatabaseEdit<"icSb"> = {
    database: "icSb",
    zone: null,
    fill: (txn) => deleteZoneRows(txn, zone),
  };
  return withChangeSession(options, (session) => {
    const buildRequest = async (): Promise<ChangeRequest> => {
      const errors = await checkControllerStopped(session, zone);
      const fleet = session.fleet();
      for (const reason of describeDependents(findZoneDependents(fleet, zone), zone))
        errors.push({ zone, text: `still in use: ${reason}` });
      // An interrupted run may have removed the zone already, or the name may be a typo.
      const unknown = { zone: null, text: `unknown zone "${zone}"`, hint: "ovn-icctl az list" };
      return {
        edits: [edit],
        errors,
        warnings: fleet.zones.has(zone) ? [] : [unknown],
        retiredZones: [zone],
        findPendingReason: (live) =>
          live.ic.icSbIndexes.zoneByName.has(zone)
            ? `${zone} has registered again: its controller is still running`
            : describeRemainingRoutes(live, zone),
      };
    };
    return runChange("az decommission", session, buildRequest, options);
  });
}

/** Returns an error unless the zone's controller is known to be stopped. It would recreate deleted rows. */
async function checkControllerStopped(session: ChangeSession, zone: string): Promise<ChangeProblem[]> {
  const isRunning = await session.isControllerRunning(zone);
  if (isRunning === false) return [];
  return isRunning
    ? [{ zone, text: "its controller is running", hint: "stop the controller first" }]
    : [{ zone, text: "cannot check whether its controller is running, because its SB cannot be read" }];
}

export function renameZone(name: string, next: string, options: WriteOptions): Promise<number> {
  return withChangeSession(options, (session) => {
    if (next === "") throw new CommandError("the new zone name must not be empty");
    const buildRequest = (): ChangeRequest => {
      const fleet = session.fleet();
      // An interrupted run may have renamed the zone already.
      const label = session.getZoneEndpoints(next)?.name;
      const isRenamed = label === name || (label !== undefined && fleet.getConfigIndex(name) < 0);
      const zone = isRenamed ? next : name;
      const registered = session.icSb.table("Availability_Zone");
      const edit: DatabaseEdit<"nb"> = {
        database: "nb",
        zone,
        fill: (txn) => setZoneName(txn, next, registered),
      };
      if (name === next) return { edits: [edit] };
      const warnings: ChangeProblem[] = listBackendRenameCommands(fleet, name, next).map(([other, argv]) => ({
        zone: other,
        text: `a load balancer still refers to ${name}`,
        hint: shellQuote(argv),
      }));
      if (session.getZoneEndpoints(zone)?.name === name)
        warnings.push({
          zone: name,
          text: "the zone is configured under its old name, so write commands will refuse it after the rename",
          hint: describeRelabeling(session.endpoints, name, next),
        });
      return {
        edits: [edit],
        warnings,
        findPendingReason: ({ ic: { icSbIndexes } }) =>
          icSbIndexes.zoneByName.has(next) && !icSbIndexes.zoneByName.has(name)
            ? null
            : `the zone is still registered as ${name}; if its controller is stopped, run ${shellQuote(["ovn-icctl", "az", "adopt", name, next])}`,
      };
    };
    return runChange("az rename", session, buildRequest, options);
  });
}

export function adoptZone(former: string, name: string, options: WriteOptions): Promise<number> {
  const edit: DatabaseEdit<"icSb"> = {
    database: "icSb",
    zone: null,
    fill: (txn) => adoptZoneRow(txn, former, name),
  };
  return withChangeSession(options, (session) => {
    if (former === name)
      throw new CommandError("the old and new names are the same\nhint: ovn-icctl az list");
    const buildRequest = async (): Promise<ChangeRequest> => ({
      edits: [edit],
      // Another zone may be using the old name.
      errors: session.fleet().getConfigIndex(former) < 0 ? [] : await checkControllerStopped(session, former),
      retiredZones: [former],
    });
    return runChange("az adopt", session, buildRequest, options);
  });
}
