import { SCREEN_ROWS, shortenLines } from "#commands/shared/format/shorten";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS } from "#commands/shared/output";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { IGNORED_ZONE_REASONS } from "#deployment/scope/ignored-zones";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";

type ZoneList = Pick<DeploymentDumps, "zones">;

/**
 * Describes each zone database that is configured but could not be read. Databases without a configured
 * endpoint are ignored, because commands do not cover them.
 */
export function listUnreadableZoneDatabases({ zones }: ZoneList): string[] {
  return zones.flatMap(({ name, nb, sb, ignored }) =>
    [nb, sb].flatMap((dump) => {
      if (ignored || isDatabaseDump(dump) || dump.remote === null) return [];
      const zone = name === null ? "the local zone" : `zone ${name}`;
      return `cannot read the ${dump.database.toUpperCase()} of ${zone}: ${dump.reason}`;
    }),
  );
}

const MAX_LISTED_DATABASES = 2;

function listUnreadableZoneMessages(dumps: ZoneList): string[] {
  return shortenLines([...new Set(listUnreadableZoneDatabases(dumps))], {
    maxItems: MAX_LISTED_DATABASES,
    noun: "databases",
    advice: `see ${suggestCommand("status", "-v")}`,
  });
}

/** Returns the rows of a screen that remain for the result, if each message of `reportUnreadableZones` takes two. */
export function countRemainingRows(dumps: ZoneList): number {
  return SCREEN_ROWS - 2 * listUnreadableZoneMessages(dumps).length;
}

/**
 * Prints the names of the unreadable zone databases on standard error.
 *
 * @param status the exit status that the command would have if all databases were readable
 * @returns 1 if `status` is 0 and a database is unreadable, otherwise `status`
 */
export function reportUnreadableZones(command: string, dumps: ZoneList, status: number): number {
  for (const { name, ignored } of dumps.zones) {
    if (ignored === undefined) continue;
    const zone = name === null ? "the local zone" : `zone ${toPrintable(name)}`;
    writeEscaped(2, `ovn-icctl ${command}: warning: ignoring ${zone}: ${IGNORED_ZONE_REASONS[ignored]}\n`);
  }
  const problems = listUnreadableZoneMessages(dumps);
  for (const problem of problems) writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
  return problems.length > 0 && status === EXIT_STATUS.ok ? EXIT_STATUS.unknown : status;
}

/** Reports each unreadable IC database on standard error. Returns true if any IC database is unreadable. */
export function reportUnreadableIcDatabases(command: string, { icNb, icSb }: DeploymentDumps): boolean {
  const problems = Object.entries({ "IC-NB": icNb, "IC-SB": icSb }).flatMap(([name, dump]) =>
    isDatabaseDump(dump) ? [] : `cannot read ${name}: ${dump.reason}`,
  );
  for (const problem of problems) writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
  return problems.length > 0;
}
