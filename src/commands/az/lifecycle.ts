// What `ovn-ic az` does: in the zone's own northbound database where its controller is to act, and in the
// global southbound database where there is none any more.

import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/admin/index";
import { adoptZoneRow, deleteZoneRows, setZoneDrained, setZoneName } from "#core/admin/index";
import { pingControllers } from "#core/status/ping-controllers";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { ConfirmAndApplyOptions } from "../shared/admin/confirm-and-apply.ts";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import { converged, waitForConvergence } from "../shared/admin/convergence.ts";
import { openDatabase, selectAllTables } from "../shared/admin/open-database.ts";
import { openZoneNb } from "../shared/admin/open-zone.ts";
import type { ClientPool } from "../shared/databases/client-pool.ts";
import { withClients } from "../shared/databases/client-pool.ts";
import type { EndpointOptions, FleetEndpoints } from "../shared/databases/endpoints.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS } from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { describeDependents, findZoneDependents, listBackendRenameCommands } from "./dependents.ts";

export interface AzOptions extends EndpointOptions, ConfirmAndApplyOptions {
  readonly force?: boolean;
}

/** Withdraws a zone's routes and waits until no zone uses them. With `undo`, advertises them again. */
export function drainZone(name: string, options: AzOptions, undo = false): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const rows = await openZoneNb(clients, endpoints, name, {}, options.timeout);
    const edit: DatabaseEdit<"nb"> = { database: "nb", zone: name, fill: (txn) => setZoneDrained(txn, undo) };
    const command = undo ? "az undrain" : "az drain";
    const status = await confirmAndApply(command, () => [createEditStep(edit, rows)], options);
    if (status !== EXIT_STATUS.ok || undo || options.dryRun === true) return status;
    return waitForConvergence("az drain", options, (fleet) => {
      const { advertised, learned, hasStaleRoutes } = findZoneDependents(fleet, name);
      if (advertised > 0) return `${name} still advertises ${formatCountedNoun(advertised, "route")}`;
      const [zone] = learned.keys();
      return zone !== undefined || hasStaleRoutes
        ? `${zone ?? "a zone"} still has routes that it has learned`
        : ROUTES_WITHDRAWN;
    });
  });
}

export function decommissionZone(name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { force = false, dryRun = false, timeout } = options;
    const rows = await openDatabase(clients, "icSb", endpoints.icSb, selectAllTables("icSb"), timeout);
    const isRegistered = rows.table("Availability_Zone").index(["name"]).get(name) !== undefined;
    const fleet = await readFleet(options, process.env);
    // It may have been removed before, by a command that was killed; or it is somebody's mistake.
    if (!isRegistered && !fleet.zones.has(name))
      writeEscaped(
        2,
        `ovn-icctl az decommission: nobody knows a zone ${toPrintable(name)}: ovn-ic az list has those that there are\n`,
      );
    if (isRegistered) {
      const reasons = describeDependents(findZoneDependents(fleet, name), name);
      const what = reasons.length > 0 ? `it is needed: ${reasons.join("; ")}` : null;
      const blocker =
        what ?? (force ? null : await checkControllerStopped(name, clients, endpoints, timeout));
      const message = `${name}: ${blocker}${force ? "" : `. ${FORCE_HINT}`}`;
      if (blocker !== null && !dryRun && !force) throw new CommandError(message);
      // Part of the plan: nothing else says what others lose.
      if (blocker !== null) writeEscaped(2, `ovn-icctl az decommission: ${toPrintable(message)}\n`);
    }
    const edit: DatabaseEdit<"icSb"> = {
      database: "icSb",
      zone: null,
      fill: (txn) => deleteZoneRows(txn, name),
    };
    const status = await confirmAndApply("az decommission", () => [createEditStep(edit, rows)], options);
    if (status !== EXIT_STATUS.ok || dryRun) return status;
    return waitForConvergence("az decommission", options, (fleet) => {
      if (fleet.ic.icSbIndexes.zoneByName.has(name))
        return `${name} has registered again: its controller runs`;
      return findZoneDependents(fleet, name).hasStaleRoutes
        ? "a zone still has routes that it has learned"
        : ROUTES_WITHDRAWN;
    });
  });
}

const FORCE_HINT = "--force does it all the same";
const ROUTES_WITHDRAWN = converged("All others have let go.");

/** Seconds that a controller has to show that it runs: a pass of a large zone takes some. */
const CONTROLLER_PING_TIMEOUT_SECONDS = 10;

/** Why a zone's controller may still run, which would write again what is taken away; null: it doesn't. */
async function checkControllerStopped(
  name: string,
  clients: ClientPool,
  endpoints: FleetEndpoints,
  timeout: number,
): Promise<string | null> {
  try {
    const replies = await pingControllers(
      clients.openIc(endpoints),
      Math.min(1000 * CONTROLLER_PING_TIMEOUT_SECONDS, toTimeoutMs(timeout)),
    );
    return typeof replies.get(name) === "number" ? "its controller runs: stop it first" : null;
  } catch (error) {
    if (error instanceof SchemaError)
      return "these databases are too old to tell whether its controller runs: see that it is stopped";
    if (error instanceof OvsdbError) return `nobody could ask whether its controller runs: ${error.message}`;
    throw error;
  }
}

export function renameZone(name: string, next: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { timeout } = options;
    if (next === "") throw new CommandError("a zone without a name takes no part: it needs one");
    const [rows, icSb] = await Promise.all([
      openZoneNb(clients, endpoints, name, {}, timeout, next),
      openDatabase(clients, "icSb", endpoints.icSb, { Availability_Zone: true }, timeout),
    ]);
    const [now] = [...rows.table("NB_Global")].map((row) => row.name);
    if (now !== name && now !== next)
      throw new CommandError(`the zone is neither called ${name} nor ${next}, but "${now}"`);
    const zones = icSb.table("Availability_Zone");
    const edit: DatabaseEdit<"nb"> = {
      database: "nb",
      zone: name,
      fill: (txn) => setZoneName(txn, next, zones),
    };
    const status = await confirmAndApply("az rename", () => [createEditStep(edit, rows)], options);
    if (name === next) return status;
    const fleet = await readFleet(options, process.env);
    for (const [zone, argv] of listBackendRenameCommands(fleet, name, next))
      writeEscaped(
        2,
        `ovn-icctl az rename: a load balancer of ${toPrintable(zone)} calls it ${toPrintable(name)}: ${shellQuote(argv)}\n`,
      );
    if (status !== EXIT_STATUS.ok || options.dryRun === true) return status;
    return waitForConvergence("az rename", options, ({ ic: { icSbIndexes } }) =>
      icSbIndexes.zoneByName.has(next) && !icSbIndexes.zoneByName.has(name)
        ? converged(`It is registered as ${next}.`)
        : `its row is still called ${name}: if its controller doesn't run, ovn-ic az adopt ${name} ${next} renames it`,
    );
  });
}

export function adoptZone(former: string, name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { force = false, dryRun = false, timeout } = options;
    if (former === name)
      throw new CommandError("that is one name: ovn-ic az list has those that are registered");
    const rows = await openDatabase(clients, "icSb", endpoints.icSb, selectAllTables("icSb"), timeout);
    const isRegistered = rows.table("Availability_Zone").index(["name"]).get(former) !== undefined;
    // Another zone may live under that name.
    const blocker =
      isRegistered && !force ? await checkControllerStopped(former, clients, endpoints, timeout) : null;
    if (blocker !== null && !dryRun) throw new CommandError(`${former}: ${blocker}. ${FORCE_HINT}`);
    if (blocker !== null)
      writeEscaped(2, `ovn-icctl az adopt: ${toPrintable(former)}: ${blocker}. ${FORCE_HINT}\n`);
    const edit: DatabaseEdit<"icSb"> = {
      database: "icSb",
      zone: null,
      fill: (txn) => adoptZoneRow(txn, former, name),
    };
    return confirmAndApply("az adopt", () => [createEditStep(edit, rows)], options);
  });
}
