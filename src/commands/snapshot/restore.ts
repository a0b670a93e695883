import { randomUUID } from "node:crypto";
import { Command, InvalidArgumentError, Option } from "commander";
import type { MemoryDatabase, OvsSchema, Transaction } from "ovsdb-client-ts";
import { loadDump } from "#core/deployment/state/database-dump";
import type { FleetDumps } from "#core/deployment/state/fleet-state";
import { FleetState, iterateDumps } from "#core/deployment/state/fleet-state";
import { hasRedactedValues } from "#core/deployment/state/redact";
import type { DatabaseEdit } from "#core/model/database-edit";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import type { ChangeRequest } from "#core/operations/pipeline/index";
import { simulateEdit } from "#core/operations/pipeline/simulate-edit";
import type { RestoreSource } from "#core/operations/snapshot/restore";
import { isZoneOwnedTable, planSharedRestore, planZoneRestores } from "#core/operations/snapshot/restore";
import { checkSameDeployment, listUnrestorablePorts } from "#core/operations/snapshot/restore-checks";
import { formatCountedNoun } from "#core/util/counted-noun";
import { requireKnownNames } from "#core/util/known-names";
import { shellQuote } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";
import { readDumpFile } from "../shared/databases/dump-files.ts";
import { CommandError } from "../shared/index.ts";
import { collectNames } from "../shared/names.ts";
import { runSubcommand } from "../shared/output.ts";

interface RestoreCommandOptions extends WriteOptions {
  readonly only?: readonly string[];
  readonly except?: readonly string[];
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
    .option("--except <ZONES>", "Do not restore these zones; repeatable, comma-separated", collectNames);
  return addWriteOptions(command).action((file: string, options: RestoreCommandOptions) =>
    runSubcommand("snapshot restore", () => runRestore(file, options)),
  );
}

async function runRestore(file: string, options: RestoreCommandOptions): Promise<number> {
  const dumps = await readDumpFile(file);
  if (IC_DATABASES.some((database) => hasRedactedValues(dumps[database])))
    throw new CommandError(`${file} is a support bundle with redacted values`, {
      hints: ["restore a file from `ovn-icctl snapshot save`"],
    });
  const { only, except = [] } = options;
  const rows = { icNb: loadSnapshotRows(dumps, "icNb"), icSb: loadSnapshotRows(dumps, "icSb") };
  const snapshot = new FleetState(dumps);
  const isWanted = (table: string) => only === undefined || only.includes(table);
  requireKnownNames("zone", except, snapshot.zones.keys());
  return withChangeSession(options, (session) => {
    const buildRequest = async (): Promise<ChangeRequest> => {
      const edits: DatabaseEdit[] = [];
      const warnings: Problem[] = [];
      for (const database of IC_DATABASES) {
        const target = session[database];
        const source: RestoreSource = {
          database,
          rows: rows[database],
          server: target.serverSchema,
          isWanted,
          // The probe transaction works with either schema.
          keepUuids: await supportsClientUuids(
            target.replica.transaction() as unknown as Transaction<OvsSchema>,
            database,
          ),
        };
        edits.push(planSharedRestore(source));
        for (const [name, edit] of planZoneRestores(source)) {
          if (except.includes(name)) continue;
          if ((await simulateEdit(edit, session.openTarget(edit))).changes.length > 0)
            warnings.push(describeRestoredZone(name, source.rows));
          edits.push(edit);
        }
      }
      const live = session.fleet();
      const errors = checkSameDeployment(snapshot, live);
      const lostPorts =
        errors.length === 0 && isWanted("Transit_Switch") ? listUnrestorablePorts(snapshot, live) : [];
      const manualSteps = lostPorts.filter(({ zone }) => !except.includes(zone ?? ""));
      return { edits, errors, warnings, manualSteps };
    };
    return runChange("snapshot restore", session, buildRequest, options);
  });
}

/** Warns that a deleted zone will be recreated. The zone may have been decommissioned on purpose. */
function describeRestoredZone(name: string, rows: MemoryDatabase<OvsSchema>): Problem {
  const zone = rows.table("Availability_Zone").index(["name"]).get(name);
  const routes = [...rows.table("Route")].filter(
    (route) => route["availability_zone"] === zone?._uuid,
  ).length;
  return {
    zone: name,
    text: `the zone was deleted and will be recreated with ${formatCountedNoun(routes, "route")}`,
    hints: [`use ${shellQuote(["--except", name])} to skip it`],
  };
}

/** @throws CommandError if the snapshot lacks the database */
function loadSnapshotRows(dumps: FleetDumps, database: "icNb" | "icSb") {
  for (const [, capture] of iterateDumps(dumps))
    if (capture.database === database) return loadDump<OvsSchema>(SCHEMAS[database], capture);
  throw new CommandError(
    `the snapshot does not contain ${SCHEMAS[database].name}, which was unavailable when it was saved`,
  );
}

/** Uses a dry run to check whether the server accepts client-chosen UUIDs (Open vSwitch 3.1 and later). */
async function supportsClientUuids(
  transaction: Transaction<OvsSchema>,
  database: "icNb" | "icSb",
): Promise<boolean> {
  const table = database === "icNb" ? "Transit_Switch" : "Availability_Zone";
  transaction.insert(table, { name: randomUUID() }, { uuid: randomUUID() });
  return (await transaction.commit({ dryRun: true })).status !== "error";
}
