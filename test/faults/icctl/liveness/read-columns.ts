/** The columns of the liveness table for the commands that report health. */
import { expect } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import type { ComponentFault, Evidence } from "#test/harness/icctl/liveness/component-faults";
import { hasSilentControllers } from "#test/harness/icctl/liveness/component-faults";
import type { LivenessTestbed } from "#test/harness/icctl/liveness/liveness-testbed";
import { STANDBY_GATEWAY, ZONES } from "#test/harness/icctl/liveness/liveness-testbed";
import type { CommandReport } from "./command-reports.ts";
import { runDoctor, runStatus, runWait } from "./command-reports.ts";

/** The `--timeout` of a command. A component has a third of it to respond. */
export const TIMEOUT_OPTION = "--timeout=40";

/** Selects the waits that a fault blocks. If a report must state a cause, they last until the cause is known. */
export function listBlockedWaits(fault: ComponentFault | null, testbed: LivenessTestbed): RegExp[] {
  if (fault === null) return [];
  const cause = `(?=.*(${getKnownCause(fault, testbed)?.source ?? ""}))`;
  // No controller can acknowledge a sequence number without IC-SB.
  if (fault.component === "IC-SB") return [/^controller .*nb_ic_cfg/, new RegExp(`^wait: ${cause}IC-SB`)];
  const [kind, name] = fault.component.split(" ");
  return [
    new RegExp(`^${fault.component}: ${cause}`),
    new RegExp(`^wait: ${cause}.*${kind} (of zone )?${name}`),
  ];
}

/** OVN's controller does not publish the cause of its own faults. */
function getKnownCause(fault: ComponentFault, { setup }: LivenessTestbed): RegExp | undefined {
  return fault.component === "IC-SB" || setup.controller === "ovn-ic-tools" ? fault.cause : undefined;
}

/** Checks whether a report names the faulty component, no other component, and the cause if it is known. */
export function namesFault(report: CommandReport, fault: ComponentFault, testbed: LivenessTestbed): boolean {
  const statesCause = getKnownCause(fault, testbed)?.test(report.findings) ?? true;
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
    const report = await expireWaits(listBlockedWaits(fault, testbed), () => run(TIMEOUT_OPTION));
    expect(report.exitStatus, report.transcript).not.toBe(0);
    expect(report.blamed, report.transcript).toEqual([fault.component]);
    expect(namesFault(report, fault, testbed), report.transcript).toBe(true);
    return "named";
  }
  const isUnknown = available.includes("write") && hasSilentControllers(testbed.setup);
  const unknown = isUnknown ? ZONES.map((zone) => `controller ${zone}`) : [];
  const report = await run(TIMEOUT_OPTION);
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
