/** The columns of the liveness table for the commands that write. Both commands drain a part of az1. */
import { expect } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import type { Component, ComponentFault } from "#test/harness/icctl/liveness/component-faults";
import { hasSilentControllers } from "#test/harness/icctl/liveness/component-faults";
import type { LivenessTestbed, Reachability } from "#test/harness/icctl/liveness/liveness-testbed";
import { ACTIVE_GATEWAY, STANDBY_GATEWAY, ZONES } from "#test/harness/icctl/liveness/liveness-testbed";
import { networkPrefix } from "#test/harness/packets/topology";
import { expectEventually } from "#test/harness/wait";
import type { CommandReport } from "./command-reports.ts";
import { runChange } from "./command-reports.ts";
import { listBlockedWaits, namesFault, TIMEOUT_OPTION } from "./read-columns.ts";

export interface WriteColumn {
  readonly command: readonly string[];
  readonly undoCommand: readonly string[];
  /** The components that must carry the change. The command must refuse if one of them is not working. */
  readonly required: readonly Component[];
  /** The components whose failure must not prevent the change, because the change is their repair. */
  readonly repaired: readonly Component[];
  /** The zones that are reachable once the change is in effect. */
  readonly reachability: Reachability;
  /** Checks whether the change has reached the SB of every zone. */
  isInEffect(testbed: LivenessTestbed): Promise<boolean>;
}

export const WRITE_COLUMNS: readonly WriteColumn[] = [
  {
    command: ["gateway", "drain", ACTIVE_GATEWAY],
    undoCommand: ["gateway", "undrain", ACTIVE_GATEWAY],
    required: ["controller az2", "northd az2", `gateway ${STANDBY_GATEWAY}`, "IC-SB"],
    repaired: [`gateway ${ACTIVE_GATEWAY}`],
    reachability: { az1: true, az2: true },
    async isInEffect(testbed) {
      const { claimed, used } = await testbed.readGateways();
      return claimed === STANDBY_GATEWAY && used === STANDBY_GATEWAY;
    },
  },
  {
    command: ["az", "drain", "az1"],
    undoCommand: ["az", "undrain", "az1"],
    required: ["controller az2", "northd az2", "IC-SB"],
    repaired: [],
    reachability: { az1: false, az2: true },
    async isInEffect({ oracle }) {
      return !(await oracle.lab.query("az2.sb lflow-list lr2")).includes(networkPrefix(4, 1, 1));
    },
  },
];

/** Checks whether the NB of az1 records a drain. */
async function isDrained({ oracle }: LivenessTestbed): Promise<boolean> {
  return (await oracle.lab.query("az1 get NB_Global . options")).includes("drained");
}

/**
 * Runs one command, checks its report and its effect on packets, and returns the cell of the table.
 *
 * @param fault null for a healthy deployment
 */
export async function checkWriteColumn(
  testbed: LivenessTestbed,
  fault: ComponentFault | null,
  column: WriteColumn,
): Promise<string> {
  expect(await testbed.sendPackets()).toEqual({ az1: true, az2: true });
  const report = await runAndCheckDecision(testbed, fault, column);
  const { exitStatus, result = "refused", transcript } = report;
  const isSuccess = exitStatus === 0 || result === "verified";
  if (isSuccess) expect(await column.isInEffect(testbed), transcript).toBe(true);
  if (hasSilentControllers(testbed.setup)) expect(result, transcript).not.toBe("verified");

  const allowed = (await isDrained(testbed)) ? column.reachability : { az1: true, az2: true };
  await expectEventually(async () => {
    await testbed.oracle.waitForFlows(ZONES.filter((zone) => fault?.component !== `northd ${zone}`));
    const { az1, az2 } = await testbed.sendPackets();
    // A zone drain that has not succeeded may leave the drained zone reachable.
    return { az1: az1 && (isSuccess || allowed.az1), az2 };
  }, allowed);
  return result;
}

/** Runs the command, and checks that it refuses or applies the change if the fault leaves it no choice. */
async function runAndCheckDecision(
  testbed: LivenessTestbed,
  fault: ComponentFault | null,
  { command, required, repaired }: WriteColumn,
): Promise<CommandReport> {
  const blocked = listBlockedWaits(fault, testbed);
  if (fault?.component === "controller az2") blocked.push(/^verification: (az2\b|.*in zone az2 has)/);
  const report = await expireWaits(blocked, () => runChange(testbed, ...command, TIMEOUT_OPTION));
  if (fault === null || repaired.includes(fault.component)) {
    const result = hasSilentControllers(testbed.setup) ? "unverified" : "verified";
    expect(report, report.transcript).toMatchObject({ exitStatus: 0, result });
    return report;
  }
  if (fault.getEvidence(testbed.setup) === "none") {
    expect(report.unknown, report.transcript).toContain(fault.component);
    return report;
  }
  if (!required.includes(fault.component)) return report;
  const isRefused = (report.result ?? "refused") === "refused";
  expect(isRefused && !(await isDrained(testbed)), report.transcript).toBe(true);
  expect(report.exitStatus, report.transcript).not.toBe(0);
  expect(namesFault(report, fault, testbed), report.transcript).toBe(true);
  return report;
}

/** Reverts the change of a column if it was written. The fault must have been repaired. */
export async function undoWriteColumn(testbed: LivenessTestbed, { undoCommand }: WriteColumn): Promise<void> {
  if (await isDrained(testbed)) await testbed.runCommand(...undoCommand, "--yes", "--force");
}
