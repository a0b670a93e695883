import { existsSync, statSync } from "node:fs";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print } from "#commands/shared/output";
import { toPrintable } from "#core/util/printable";
import { writeStdio } from "#daemon/stdio";
import { readDumps } from "#deployment/reader/index";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import type { SnapshotReports } from "#deployment/state/snapshot";
import { writeSnapshot } from "#deployment/state/snapshot";
import { checkOverwrite, STANDARD_STREAM, writeFileAtomically } from "../files/files.ts";
import type { DeploymentOptions } from "./read-deployment.ts";
import { openSource } from "./read-deployment.ts";
import { describeReadFailures } from "./unreadable-zones.ts";

export interface SaveSnapshotOptions extends DeploymentOptions {
  readonly overwrite?: boolean;
}

/** The data that is stored in a snapshot file. */
export interface SnapshotContents {
  readonly dumps: DeploymentDumps;
  readonly reports?: SnapshotReports;
}

/**
 * Saves all readable databases to a file, atomically, or to standard output for "-". If a configured database is
 * unreadable, an existing file is not replaced.
 *
 * @param command the subcommand's name, for messages
 * @param prepare returns the dumps and the additional reports to store; by default, the unchanged dumps
 * @returns the exit status: 1 if a database is missing from the snapshot
 */
export async function saveSnapshot(
  command: string,
  file: string,
  options: SaveSnapshotOptions,
  prepare?: (dumps: DeploymentDumps) => Promise<SnapshotContents>,
): Promise<number> {
  const isStream = file === STANDARD_STREAM;
  if (!isStream) checkOverwrite(file, options.overwrite === true);
  else if (process.stdout.isTTY)
    throw new CommandError("refusing to write a snapshot to a terminal", {
      hints: ["redirect the output, or name a file"],
    });
  const dumps = await readDumps(await openSource(options), { complete: true });
  const unreachable = flattenDumps(dumps).flatMap(([zone, dump]) =>
    isDatabaseDump(dump) ? [] : { ...dump, name: formatDatabaseName(zone, dump) },
  );
  for (const message of describeReadFailures(unreachable))
    writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(message)}\n`);
  const successfulDumps = [...iterateDumps(dumps)];
  if (successfulDumps.length === 0) throw new CommandError("cannot read any database; no file was written");
  if (unreachable.some(({ remote }) => remote !== null) && !isStream && hasContents(file))
    throw new CommandError(`${file} was not replaced: the new snapshot is incomplete`, {
      hints: ["save it under another name"],
    });
  const { dumps: stored, reports }: SnapshotContents = (await prepare?.(dumps)) ?? { dumps };
  const bytes = await writeSnapshot(stored, new Date().toISOString(), reports);
  const also = reports === undefined ? "" : `, ${reports.size} reports (${[...reports.keys()].join(", ")})`;
  const summary = `${successfulDumps.length} databases${also}, ${Math.ceil(bytes.length / 1024)} KiB\n`;
  if (isStream) {
    if (writeStdio(1, bytes)) writeEscaped(2, `ovn-icctl ${command}: ${summary}`);
  } else {
    await writeFileAtomically(file, bytes);
    print(`${toPrintable(file)}: ${summary}`);
  }
  return unreachable.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown;
}

function hasContents(file: string): boolean {
  return existsSync(file) && statSync(file).size > 0;
}

export function flattenDumps({
  icNb,
  icSb,
  zones,
}: DeploymentDumps): (readonly [string | null, DumpResult])[] {
  const own = zones.flatMap(({ name, nb, sb }) => [[name, nb] as const, [name, sb] as const]);
  return [[null, icNb], [null, icSb], ...own];
}

function formatDatabaseName(zone: string | null, { database }: DumpResult): string {
  const name = { icNb: "IC-NB", icSb: "IC-SB", nb: "the NB", sb: "the SB" }[database];
  return zone === null ? name : `${name} of zone ${zone}`;
}
