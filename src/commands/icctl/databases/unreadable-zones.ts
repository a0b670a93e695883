import { SCREEN_ROWS, shortenLines } from "#commands/shared/format/shorten";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS } from "#commands/shared/output";
import { splitCommandError } from "#core/util/command-errors";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { formatNameList } from "#core/util/summarize-names";
import { IGNORED_ZONE_REASONS } from "#deployment/scope/ignored-zones";
import type { DumpFailure } from "#deployment/state/database-dump";
import { isAbsentDatabase, isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";

/** The databases to report. The IC databases are optional, because some commands report them in their result. */
type ReportedDumps = Pick<DeploymentDumps, "zones"> & Partial<DeploymentDumps>;

interface ReadFailure extends Pick<DumpFailure, "kind"> {
  /** The database's name in messages, such as `the NB of zone az1`. */
  readonly name: string;
  readonly reason: string;
}

/**
 * Lists each zone database that is configured but could not be read. Databases without a configured
 * endpoint are ignored, because commands do not cover them.
 */
export function listUnreadableZoneDatabases({ zones }: ReportedDumps): ReadFailure[] {
  return zones.flatMap(({ name, nb, sb, ignored }) =>
    [nb, sb].flatMap((dump) => {
      if (ignored || isDatabaseDump(dump) || (dump.remote === null && !isAbsentDatabase(dump))) return [];
      const zone = name === null ? "the local zone" : `zone ${name}`;
      return { name: `the ${dump.database.toUpperCase()} of ${zone}`, kind: dump.kind, reason: dump.reason };
    }),
  );
}

/** Keeps the zones in `names`, or all if it is empty. The local zone is always kept, because its name may be unknown. */
export function selectZoneDumps(dumps: DeploymentDumps, names: readonly string[] = []): DeploymentDumps {
  if (names.length === 0) return dumps;
  return { ...dumps, zones: dumps.zones.filter(({ name }) => name === null || names.includes(name)) };
}

/** Returns one message for each distinct error. */
export function describeReadFailures(failures: readonly ReadFailure[]): string[] {
  return [...groupByKeys(failures, ({ reason }) => [splitCommandError(reason).error])].map(
    ([error, group]) => {
      const names = formatNameList([...new Set(group.map(({ name }) => name))]);
      if (group.every(({ kind }) => kind === "absent")) return `${error}: ${names}`;
      return `cannot read ${names}: ${group.length === 1 ? group[0]?.reason : error}`;
    },
  );
}

const MAX_LISTED_ZONE_ERRORS = 2;

/** Returns the errors of the unreadable databases. A long list is truncated. */
export function listUnreadableMessages(dumps: ReportedDumps): string[] {
  const ic = Object.entries({ "IC-NB": dumps.icNb, "IC-SB": dumps.icSb }).flatMap(([name, dump]) =>
    dump === undefined || isDatabaseDump(dump) ? [] : { name, kind: dump.kind, reason: dump.reason },
  );
  return shortenLines(describeReadFailures([...ic, ...listUnreadableZoneDatabases(dumps)]), {
    maxItems: ic.length + MAX_LISTED_ZONE_ERRORS,
    noun: "errors",
    advice: `see ${suggestCommand("status", "-v")}`,
  });
}

/**
 * Returns the number of screen rows that remain for the result. Each message of `reportUnreadableZones` is
 * assumed to take two rows.
 */
export function countRemainingRows({ zones }: ReportedDumps): number {
  return SCREEN_ROWS - 2 * listUnreadableMessages({ zones }).length;
}

/**
 * Prints the errors of the unreadable databases on standard error.
 *
 * @param status the exit status that the command would have if all databases were readable
 * @returns 1 if `status` is 0 and a database is unreadable, otherwise `status`
 */
export function reportUnreadableDatabases(command: string, dumps: ReportedDumps, status: number): number {
  for (const { name, ignored } of dumps.zones) {
    if (ignored === undefined) continue;
    const zone = name === null ? "the local zone" : `zone ${toPrintable(name)}`;
    writeEscaped(2, `ovn-icctl ${command}: warning: ignoring ${zone}: ${IGNORED_ZONE_REASONS[ignored]}\n`);
  }
  const problems = listUnreadableMessages(dumps);
  for (const problem of problems) writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
  return problems.length > 0 && status === EXIT_STATUS.ok ? EXIT_STATUS.unknown : status;
}

/** Like `reportUnreadableDatabases`, but omits the IC databases. */
export function reportUnreadableZones(command: string, { zones }: ReportedDumps, status: number): number {
  return reportUnreadableDatabases(command, { zones }, status);
}
