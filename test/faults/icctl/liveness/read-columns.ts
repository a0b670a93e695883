/** The columns of the liveness table for the commands that report health. */
import { expect } from "vitest";
import type { ComponentFault, Evidence } from "#test/harness/icctl/liveness/component-faults";
import { hasSilentControllers } from "#test/harness/icctl/liveness/component-faults";
import type { LivenessTestbed } from "#test/harness/icctl/liveness/liveness-testbed";
import { STANDBY_GATEWAY, ZONES } from "#test/harness/icctl/liveness/liveness-testbed";
import type { CommandReport } from "./command-reports.ts";
import { runDoctor, runStatus, runWait } from "./command-reports.ts";

/**
 * The values of `--timeout` for successive runs of a command, in seconds. A command waits this long for a faulty
 * component. On a busy machine, a healthy component can miss the first limit too.
 */
export const TIMEOUTS_SECONDS = [3, 10, 40] as const;

/**
 * Repeats a command with longer timeouts until `isLate` returns false, and returns the last report.
 *
 * @param isLate checks whether a healthy component may have needed more time
 */
export async function runWithGrowingTimeout(
  run: (timeoutOption: string) => Promise<CommandReport>,
  isLate: (report: CommandReport) => boolean,
): Promise<CommandReport> {
  const [first, ...others] = TIMEOUTS_SECONDS;
  let report = await run(`--timeout=${first}`);
  for (const seconds of others) if (isLate(report)) report = await run(`--timeout=${seconds}`);
  return report;
}

/** Checks whether a report names the faulty component, no other component, and the cause if it is known. */
export function namesFault(report: CommandReport, fault: ComponentFault, testbed: LivenessTestbed): boolean {
  const knowsCause = fault.component === "IC-SB" || testbed.setup.controller === "ovn-ic-tools";
  const statesCause = !knowsCause || (fault.cause?.test(report.problems) ?? true);
  return report.blamed.join() === fault.component && statesCause;
}

/**
 * Runs one command, checks its report, and returns the cell of the table.
 *
 * @param fault null for a healthy deployment
 * @param available the evidence that the command must use
 */
async function checkColumn(
  testbed: LivenessTestbed,
  fault: ComponentFault | null,
  available: readonly Evidence[],
  run: (timeoutOption: string) => Promise<CommandReport>,
): Promise<string> {
  if (fault !== null && available.includes(fault.getEvidence(testbed.setup))) {
    // A run that succeeds has missed the fault, and is never repeated.
    const report = await runWithGrowingTimeout(
      run,
      (one) => one.exitStatus !== 0 && !namesFault(one, fault, testbed),
    );
    expect(report.exitStatus, report.transcript).not.toBe(0);
    expect(report.blamed, report.transcript).toEqual([fault.component]);
    expect(namesFault(report, fault, testbed), report.transcript).toBe(true);
    return "named";
  }
  const isUnknown = available.includes("write") && hasSilentControllers(testbed.setup);
  const unknown = isUnknown ? ZONES.map((zone) => `controller ${zone}`) : [];
  const report = await runWithGrowingTimeout(
    run,
    (one) =>
      one.blamed.length > 0 || one.unknown.length > unknown.length || (one.exitStatus !== 0 && !isUnknown),
  );
  expect(report, report.transcript).toMatchObject({ blamed: [], unknown });
  if (isUnknown) return "unknown";
  expect(report.exitStatus, report.transcript).toBe(0);
  return fault === null ? "healthy" : "not detected";
}

/** Checks `status`, `status --probe`, `doctor` and `wait --all`, and returns their cells in this order. */
export async function checkReadColumns(
  testbed: LivenessTestbed,
  fault: ComponentFault | null,
): Promise<string[]> {
  // The loss of a standby is only a warning.
  const failOn = `--fail-on=${fault?.component === `gateway ${STANDBY_GATEWAY}` ? "warning" : "error"}`;
  // These two run first, because the others leave an unacknowledged sequence number that reveals the fault.
  const [status, doctor] = await awaitAll(
    checkColumn(testbed, fault, ["read"], (timeout) => runStatus(testbed, failOn, timeout)),
    checkColumn(testbed, fault, ["read"], (timeout) => runDoctor(testbed, failOn, timeout)),
  );
  const [probe, wait] = await awaitAll(
    checkColumn(testbed, fault, ["read", "write"], (timeout) =>
      runStatus(testbed, failOn, "--probe", timeout),
    ),
    checkColumn(testbed, fault, ["read", "write"], (timeout) => runWait(testbed, timeout)),
  );
  return [status, probe, doctor, wait];
}

/** Like `Promise.all`, but lets both commands finish, so that neither runs during the next row. */
async function awaitAll(first: Promise<string>, second: Promise<string>): Promise<[string, string]> {
  await Promise.allSettled([first, second]);
  return [await first, await second];
}
