import { expect, onTestFinished, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { deriveStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { followChange, listLossDisagreements } from "#test/harness/analysis/loss-agreement";
import { evaluateAlerts, scrapeMonitor } from "#test/harness/icctl/alerts";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { readLabState } from "./mutation-testbed.ts";
import { ROUTINE_CHANGES, ROUTINE_DEPLOYMENT } from "./routine-changes.ts";

/** A flow that no routine change affects. */
const FLOW = { from: "vm1-1", to: "10.2.1.10", protocol: "tcp", port: 80 } as const;

test("no routine change lowers the state or pages, with a baseline or in the monitor", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  // The IC-SB schema of the older release has no routes to VIPs.
  const oracle = await PacketOracle.start("sid", ROUTINE_DEPLOYMENT.zones);
  onTestFinished(() => oracle.stop());
  await oracle.deploy(ROUTINE_DEPLOYMENT);
  let before = await readLabState(oracle.lab);
  for (const { title, steps, grade } of ROUTINE_CHANGES) {
    for (const commands of steps) await oracle.change(commands);
    const after = await readLabState(oracle.lab);
    const report = runChecks(after, DOCTOR_CHECKS, { baseline: before });
    const actual = {
      works: (await oracle.send(FLOW)).works,
      withoutBaseline: summarizeStatus(deriveStatus(after, runChecks(after, DOCTOR_CHECKS))).state,
      withBaseline: summarizeStatus(deriveStatus(after, report)).state,
      grades: Object.entries(report.losses ?? {}).flatMap(([name, count]) => (count > 0 ? name : [])),
      alerts: evaluateAlerts([await scrapeMonitor(followChange(before, after), after)]).flat(),
      disagreements: listLossDisagreements(before, after),
    };
    expect.soft(actual, [title, ...report.findings.map(({ text }) => text)].join("\n")).toEqual({
      works: true,
      withoutBaseline: "healthy",
      withBaseline: "healthy",
      grades: grade ? [grade] : [],
      alerts: [],
      disagreements: [],
    });
    before = after;
  }
});
