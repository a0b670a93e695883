/**
 * Waits for the controllers between the command blocks of a documentation page. Unlike a human reader, a test
 * can reach the next block before the controllers have finished.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import type { DatabaseName } from "#core/model/index";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { DeploymentState } from "#deployment/state/deployment-state";
import { readSandboxLayout } from "#sandbox/directory";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { expectEventually } from "#test/harness/wait";

/** Doctor findings that indicate a pending write or deletion. */
const PENDING_WORK_CHECKS = DOCTOR_CHECKS.filter(({ name }) =>
  /-(out-of-date|not-registered|stale)$/.test(name),
);

/**
 * Waits until every northd and running controller in a sandbox is idle.
 *
 * @param config specifies the IC database addresses, because the commands on a page may have moved the
 * databases
 * @throws AssertionError listing the pending work
 */
export async function waitForControllers(sandbox: string, config: string): Promise<void> {
  const { azs } = readSandboxLayout(sandbox);
  const { icNb, icSb } = resolveDeploymentEndpoints({ config }, {});
  const read = (database: DatabaseName, { remotes, tls }: DatabaseEndpoint) =>
    dumpDatabase(database, remotes, { tls });
  const undone = async (): Promise<string[]> => {
    const controlled = azs.filter(({ dir }) => existsSync(join(dir, "ovn-ic.pid")));
    const zones = await Promise.all(
      controlled.map(async ({ name, nb, sb }) => ({
        name,
        nb: await dumpDatabase("nb", nb),
        sb: await dumpDatabase("sb", sb),
      })),
    );
    const deployment = new DeploymentState({
      icNb: await read("icNb", icNb),
      icSb: await read("icSb", icSb),
      zones,
    });
    return runChecks(deployment, PENDING_WORK_CHECKS).findings.map(({ text }) => text);
  };
  const databases = new DatabaseClients(new Map(azs.map(({ name, nb }) => [`${name}.nb`, nb])));
  try {
    // Wait twice, because a change is processed by northd in two stages: first in the zone where the change
    // was made, and then in the other zones.
    for (let round = 0; round < 2; round++) {
      await databases.waitForNorthd(azs.map(({ name }) => name));
      await expectEventually(undone, []);
    }
  } finally {
    await databases.close();
  }
}
