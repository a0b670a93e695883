/**
 * The liveness table: each row is a fault of one component, and each column is a command. A command must name
 * the faulty component, must not report a success that it has not verified, and must not cause packet loss.
 */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ComponentFault } from "#test/harness/icctl/liveness/component-faults";
import type { LivenessSetup } from "#test/harness/icctl/liveness/liveness-testbed";
import { LivenessTestbed } from "#test/harness/icctl/liveness/liveness-testbed";
import { detectVersion } from "#test/harness/programs/ovn-releases";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { checkReadColumns } from "./read-columns.ts";
import { checkWriteColumn, undoWriteColumn, WRITE_COLUMNS } from "./write-columns.ts";

/** The controller and the OVN release of a deployment. */
export type Platform = Omit<LivenessSetup, "icSb">;

/** A row that has passed. */
export interface TableRow {
  readonly platform: Platform;
  /** Null for the healthy deployment. */
  readonly fault: ComponentFault | null;
  /** The outcomes of `status`, `status --probe`, `doctor`, `wait --all`, `gateway drain` and `az drain`. */
  readonly cells: readonly string[];
}

/** Returns a label such as `OVN's ovn-ic on 23.03`. */
export function describePlatform({ controller, release }: Platform): string {
  return `${controller === "upstream" ? "OVN's ovn-ic" : controller} on ${detectVersion(release).slice(0, 5)}`;
}

/**
 * Registers one test for each fault; null is the healthy deployment. The tests of one platform run in sequence
 * on shared testbeds. Different platforms run concurrently, because the commands mostly wait.
 */
export function describeRows(
  platform: Platform,
  faults: readonly (ComponentFault | null)[],
  onPassed?: (row: TableRow) => void,
): void {
  describe.concurrent(describePlatform(platform), () => {
    for (const icSb of ["standalone", "clustered"] as const) {
      const selected = faults.filter((fault) => (fault?.icSb ?? "standalone") === icSb);
      if (selected.length === 0) continue;
      describe(`with a ${icSb} IC-SB`, { concurrent: false, timeout: SLOW_TEST_TIMEOUT_MS }, () => {
        let testbed: LivenessTestbed;
        beforeAll(async () => {
          testbed = await LivenessTestbed.start({ ...platform, icSb });
          // The testbed has only two chassis per zone. The warning about that would decide `--fail-on=warning`.
          expect(await testbed.runCommand("doctor", "mute", "IC0426")).toMatchObject({ status: 0 });
        });
        afterAll(() => testbed?.stop());
        for (const fault of selected) {
          const title =
            fault === null
              ? "no fault: nothing is reported, and both drains succeed"
              : `${fault.name}: no command blames another component, reports a false success or causes loss`;
          it(title, async () => {
            const cells = await checkRow(testbed, fault);
            onPassed?.({ platform, fault, cells });
          });
        }
      });
    }
  });
}

/** Injects the fault again for each command that writes, so that the command cannot rely on an earlier probe. */
async function checkRow(testbed: LivenessTestbed, fault: ComponentFault | null): Promise<string[]> {
  const checkDuringFault = async <T>(check: () => Promise<T>, undo?: () => Promise<void>): Promise<T> => {
    const repair = await fault?.inject(testbed);
    try {
      return await check();
    } finally {
      await repair?.();
      await undo?.();
      await testbed.waitUntilHealthy();
    }
  };
  const cells = await checkDuringFault(() => checkReadColumns(testbed, fault));
  for (const column of WRITE_COLUMNS) {
    const check = () => checkWriteColumn(testbed, fault, column);
    cells.push(await checkDuringFault(check, () => undoWriteColumn(testbed, column)));
  }
  return cells;
}
