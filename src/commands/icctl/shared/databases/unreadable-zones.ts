import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS } from "#commands/shared/output";
import { toPrintable } from "#core/util/printable";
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
  const problems = new Set(listUnreadableZoneDatabases(dumps));
  for (const problem of problems) writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
  return problems.size > 0 && status === EXIT_STATUS.ok ? EXIT_STATUS.unknown : status;
}

/** Reports each unreadable IC database on standard error. Returns true if any IC database is unreadable. */
export function reportUnreadableIcDatabases(command: string, { icNb, icSb }: DeploymentDumps): boolean {
  const problems = Object.entries({ "IC-NB": icNb, "IC-SB": icSb }).flatMap(([name, dump]) =>
    isDatabaseDump(dump) ? [] : `cannot read ${name}: ${dump.reason}`,
  );
  for (const problem of problems) writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
  return problems.length > 0;
}
