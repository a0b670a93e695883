/** Asserts that no command would wait for the idle controllers of a lab, however they differ from this project's. */
import { expect } from "vitest";
import { isOvnLeftover } from "#analysis/doctor/dry-run/ovn-differences";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import { isSignificantChange } from "#analysis/doctor/reporting/pending-changes";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { Lab } from "#test/harness/lab/lab";

/** Fails if a difference has no entry in `ovn-differences.ts`. */
export async function expectNotBehind(lab: Lab, commands: readonly string[]): Promise<void> {
  const { loadedZones } = omitIgnoredOptions(await readLabState(lab));
  expect(loadedZones.size).toBeGreaterThan(0);
  const pending = [...loadedZones.values()].flatMap((zone) =>
    dryRunZone(zone)
      .changes.filter((change) => isSignificantChange(change) && !isOvnLeftover(zone, change))
      .map(
        ({ action, table, name, columns, why }) =>
          `${zone.name}: ${action} ${table} ${name} [${Object.keys(columns)}] (${why})`,
      ),
  );
  expect(pending, `pending changes after:\n${commands.join("\n")}`).toEqual([]);
}
