import { randomUUID } from "node:crypto";
import { Command, InvalidArgumentError, Option } from "commander";
import type { MemoryDatabase, OvsSchema, Transaction } from "ovsdb-client-ts";
import type { DatabaseEdit, RestoreSource } from "#core/admin/index";
import { isZoneOwnedTable, planSharedRestore, planZoneRestores } from "#core/admin/index";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { loadDump } from "#core/state/database-dump";
import type { FleetDumps } from "#core/state/fleet-state";
import { iterateDumps } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { ConfirmAndApplyOptions, EditStep } from "../shared/admin/confirm-and-apply.ts";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import type { OpenDatabase } from "../shared/admin/open-database.ts";
import { findAttachedZone, openDatabase, selectAllTables } from "../shared/admin/open-database.ts";
import { addWriteOptions } from "../shared/admin/options.ts";
import { withClients } from "../shared/databases/client-pool.ts";
import { readDumpFile } from "../shared/databases/dump-files.ts";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { collectNames, requireKnownNames } from "../shared/names.ts";
import { runSubcommand } from "../shared/output.ts";

interface RestoreCommandOptions extends EndpointOptions, ConfirmAndApplyOptions {
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly force?: boolean;
}

const IC_DATABASES = ["icNb", "icSb"] as const satisfies readonly DatabaseName[];

const RESTORABLE_TABLES = IC_DATABASES.flatMap((name) => Object.keys(SCHEMAS[name].tables)).filter(
  (name) => !SERVER_CONFIG_TABLES.has(name) && !isZoneOwnedTable(name),
);

export function restoreCommand(): Command {
  const command = new Command("restore")
    .description("Restore the IC databases from a snapshot")
    .argument("<FILE>", "Snapshot, or FILE@TIME for a point in a recording")
    .addOption(
      new Option("--only <TABLES>", "Restore only these comma-separated tables").argParser((text: string) => {
        const unknown = text.split(",").find((name) => !RESTORABLE_TABLES.includes(name));
        if (unknown !== undefined)
          throw new InvalidArgumentError(`Valid tables are ${RESTORABLE_TABLES.join(", ")}.`);
        return text.split(",");
      }),
    )
    .option("--except <ZONES>", "Do not restore these zones; repeatable, comma-separated", collectNames)
    .option("--force", "Delete transit switches that are not in the snapshot even if they have ports");
  return addEndpointOptions(addWriteOptions(command)).action((file: string, options: RestoreCommandOptions) =>
    runSubcommand("snapshot restore", () => runRestore(file, options)),
  );
}

async function runRestore(file: string, options: RestoreCommandOptions): Promise<number> {
  const dumps = await readDumpFile(file);
  const { only, except = [], force = false, timeout } = options;
  return withClients(options, async (clients, endpoints) => {
    const [icNb, icSb] = await Promise.all([
      openDatabase(clients, "icNb", endpoints.icNb, selectAllTables("icNb"), timeout),
      openDatabase(clients, "icSb", endpoints.icSb, selectAllTables("icSb"), timeout),
    ]);
    const steps: EditStep[] = [];
    for (const database of IC_DATABASES) {
      const rows = database === "icNb" ? icNb : icSb;
      const toStep = (edit: DatabaseEdit) =>
        createEditStep(edit, rows as unknown as OpenDatabase<DatabaseName>);
      const stored: RestoreSource = {
        database,
        rows: loadSnapshotRows(dumps, database),
        server: rows.serverSchema,
        findUser: (name) => (force ? null : findAttachedZone(icSb, name)),
        isWanted: (table) => only === undefined || only.includes(table),
        // The cast is safe, because the test transaction works with both the IC-NB and the IC-SB schema.
        keepUuids: await supportsClientUuids(
          rows.replica.transaction() as unknown as Transaction<OvsSchema>,
          database,
        ),
      };
      steps.push(toStep(planSharedRestore(stored)));
      const zones = planZoneRestores(stored);
      if (database === "icSb") requireKnownNames("zone", except, zones.keys());
      for (const [name, edit] of zones) {
        if (except.includes(name)) continue;
        const step = toStep(edit);
        if ((await step.plan()).length > 0) warnZoneRestored(name, stored.rows);
        steps.push(step);
      }
    }
    return await confirmAndApply("snapshot restore", () => steps, options);
  });
}

/** Warns before a zone is recreated, because the zone may have been decommissioned on purpose. */
function warnZoneRestored(name: string, rows: MemoryDatabase<OvsSchema>): void {
  const zone = rows.table("Availability_Zone").index(["name"]).get(name);
  const routes = [...rows.table("Route")].filter(
    (route) => route["availability_zone"] === zone?._uuid,
  ).length;
  const what =
    routes === 0 ? "" : ` with ${formatCountedNoun(routes, "route")}, which other zones will learn`;
  writeEscaped(
    2,
    `ovn-icctl snapshot restore: deleted zone ${toPrintable(name)} will be recreated${what}; use ${shellQuote(["--except", name])} to skip it\n`,
  );
}

/** @throws CommandError if the snapshot lacks the database */
function loadSnapshotRows(dumps: FleetDumps, database: "icNb" | "icSb") {
  for (const [, capture] of iterateDumps(dumps))
    if (capture.database === database) return loadDump<OvsSchema>(SCHEMAS[database], capture);
  throw new CommandError(
    `the snapshot does not contain ${SCHEMAS[database].name}, which was unavailable when it was saved`,
  );
}

/**
 * Uses a dry run to test whether the server lets the client choose row UUIDs. Open vSwitch 3.1 and later
 * allow this.
 */
async function supportsClientUuids(
  transaction: Transaction<OvsSchema>,
  database: "icNb" | "icSb",
): Promise<boolean> {
  const table = database === "icNb" ? "Transit_Switch" : "Availability_Zone";
  transaction.insert(table, { name: randomUUID() }, { uuid: randomUUID() });
  return (await transaction.commit({ dryRun: true })).status !== "error";
}
