/** A reader takes longer from one block of a page to the next than controllers do. A test has to wait. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Place } from "../../../src/commands/ovn-ic/insight/config.ts";
import { findPlaces } from "../../../src/commands/ovn-ic/insight/places.ts";
import { CHECKS, examine } from "../../../src/core/insight/doctor/index.ts";
import { capture, World } from "../../../src/core/insight/index.ts";
import type { DatabaseName } from "../../../src/core/model/index.ts";
import { readDescription } from "../../../src/sandbox/directory.ts";
import { Databases } from "../../harness/databases/databases.ts";
import { eventually } from "../../harness/wait.ts";

/** What `doctor` says of a controller that is yet to write or to delete something. */
const UNDONE = CHECKS.filter(({ name }) => /-(out-of-date|not-registered|stale)$/.test(name));

/**
 * Waits until each northd of a sandbox, and each controller that runs, has nothing left to do.
 *
 * @param config says where the shared databases are: a page may have moved them.
 * @throws AssertionError with what stays undone
 */
export async function settled(sandbox: string, config: string): Promise<void> {
  const { azs } = readDescription(sandbox);
  const { icNb, icSb } = findPlaces({ config }, {});
  const read = (database: DatabaseName, { remotes, tls }: Place) => capture(database, remotes, { tls });
  const undone = async (): Promise<string[]> => {
    const controlled = azs.filter(({ dir }) => existsSync(join(dir, "ovn-ic.pid")));
    const zones = await Promise.all(
      controlled.map(async ({ name, nb, sb }) => ({
        name,
        nb: await capture("nb", nb),
        sb: await capture("sb", sb),
      })),
    );
    const world = new World({ icNb: await read("icNb", icNb), icSb: await read("icSb", icSb), zones });
    return examine(world, UNDONE).problems.map(({ text }) => text);
  };
  const databases = new Databases(new Map(azs.map(({ name, nb }) => [`${name}.nb`, nb])));
  try {
    // What is typed goes through the northd of its own zone, and then through those of the others.
    for (let round = 0; round < 2; round++) {
      await databases.northd(azs.map(({ name }) => name));
      await eventually(undone, []);
    }
  } finally {
    await databases.close();
  }
}
