import { createHash } from "node:crypto";
import { Command, Option } from "commander";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import type { SaveSnapshotOptions } from "#commands/icctl/databases/save-snapshot";
import { flattenDumps, saveSnapshot } from "#commands/icctl/databases/save-snapshot";
import {
  createSnapshotFileError,
  isDatabaseArgument,
  listFileTimes,
  readOvsdbFiles,
  readSnapshotBytes,
} from "#commands/icctl/files/dump-files";
import { formatTextTable } from "#commands/shared/format/table";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { DATABASE_LABELS } from "#core/model/index";
import { createUnknownNameError } from "#core/util/known-names";
import { toPrintable, toPrintableJson } from "#core/util/printable";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import { SnapshotError } from "#deployment/state/dump-codec";
import type { Snapshot, SnapshotReports } from "#deployment/state/snapshot";
import { readSnapshot } from "#deployment/state/snapshot";
import { snapshotDiffCommand } from "./diff.ts";
import { restoreCommand } from "./restore.ts";

interface ShowOptions {
  readonly table?: string;
  readonly report?: string;
  readonly json?: boolean;
}

export function snapshotCommand(): Command {
  const saving = new Command("save")
    .description("Save all databases to a file")
    .argument("<FILE>", "File to write, or - for standard output")
    .option("--overwrite", "Replace an existing file");
  const print = new Command("show")
    .description("Show the contents of a snapshot")
    .argument("<FILE>", "Snapshot, support bundle, OVSDB file or directory")
    .option("--table <TABLE>", "Print the rows of a table")
    .addOption(new Option("--report <REPORT>", "Print a report from a support bundle").conflicts("json"))
    .option("--json", "Print JSON");
  return new Command("snapshot")
    .addCommand(
      addDeploymentOptions(saving, true).action((file: string, options: SaveSnapshotOptions) =>
        runSubcommand("snapshot save", () => saveSnapshot("snapshot save", file, options)),
      ),
    )
    .addCommand(
      print.action((file: string, options: ShowOptions) =>
        runSubcommand("snapshot show", () => showSnapshot(file, options)),
      ),
    )
    .addCommand(snapshotDiffCommand())
    .addCommand(restoreCommand());
}

/** Database files have neither a common time nor a common checksum. */
interface ShownContents extends Omit<Snapshot, "timestamp"> {
  readonly timestamp: string | null;
  readonly sha256: string | null;
}

async function readContents(file: string): Promise<ShownContents> {
  if (await isDatabaseArgument(file))
    return { dumps: await readOvsdbFiles([file]), reports: new Map(), timestamp: null, sha256: null };
  const bytes = await readSnapshotBytes(file);
  const snapshot = await readSnapshot(bytes).catch((error: unknown) => {
    throw error instanceof SnapshotError ? createSnapshotFileError(file, error) : error;
  });
  return { ...snapshot, sha256: createHash("sha256").update(bytes).digest("hex") };
}

async function showSnapshot(file: string, { table, report, json }: ShowOptions): Promise<number> {
  const { dumps, reports, timestamp, sha256 } = await readContents(file);
  if (table !== undefined) return showTable(dumps, table);
  if (report !== undefined) return showReport(reports, report);
  const databases = flattenDumps(dumps).map(([zone, dump]) => summarizeDump(zone, dump));
  const unavailable = databases.filter(({ reason }) => reason !== undefined);
  if (json === true)
    printJson("snapshot show", { timestamp, sha256, databases, unavailable, reports: [...reports.keys()] });
  else {
    const heading =
      timestamp === null ? listFileTimes(dumps) : [`Taken ${toPrintable(timestamp)}, SHA-256 ${sha256}`];
    print(`${heading.join("\n")}\n\n`);
    const rows = databases.map(({ zone, database, schemaVersion, remote, rows, reason }) => [
      zone ?? "",
      DATABASE_LABELS[database],
      schemaVersion ?? "",
      remote ?? "",
      // This text can be long, so it goes in the last column, which is the only column that wraps on a narrow
      // terminal.
      reason ??
        (Object.entries(rows ?? {})
          .map(([name, size]) => `${name} ${size}`)
          .join(", ") ||
          "no rows"),
    ]);
    print(formatTextTable(["ZONE", "DATABASE", "SCHEMA", "FROM", "ROWS"], rows));
    if (reports.size > 0) print(`\nReports: ${toPrintable([...reports.keys()].join(", "))}\n`);
  }
  return EXIT_STATUS.ok;
}

function showReport(reports: SnapshotReports, name: string): number {
  const text = reports.get(name);
  if (text === undefined) throw createUnknownNameError("report", name, [...reports.keys()]);
  writeEscaped(1, text);
  return EXIT_STATUS.ok;
}

/**
 * Prints the rows of a table as one JSON object per line. The rows come from every database that contains the
 * table.
 */
function showTable(dumps: DeploymentDumps, table: string): number {
  let found = false;
  for (const [zone, capture] of iterateDumps(dumps)) {
    const rows = capture.tables[table];
    if (rows === undefined) continue;
    found = true;
    for (const row of rows) print(`${toPrintableJson({ zone, database: capture.database, row })}\n`);
  }
  if (!found) throw new CommandError(`the snapshot has no table ${toPrintable(table)}`);
  return EXIT_STATUS.ok;
}

function summarizeDump(zone: string | null, dump: DumpResult) {
  const { database, remote } = dump;
  if (!isDatabaseDump(dump)) return { zone, database, remote, kind: dump.kind, reason: dump.reason };
  const rows = Object.entries(dump.tables).flatMap(([name, list]) =>
    list.length === 0 ? [] : [[name, list.length] as const],
  );
  const { schema, timestamp, server, file } = dump;
  return {
    zone,
    database,
    remote,
    timestamp,
    server,
    lastRecordTime: file?.lastRecordTime,
    schemaVersion: typeof schema["version"] === "string" ? schema["version"] : null,
    rows: Object.fromEntries(rows),
  };
}
