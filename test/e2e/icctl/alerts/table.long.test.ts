/** Runs every row of the alert table, and prints the detection times as Markdown. */
import { afterAll, describe } from "vitest";
import type { LivenessSetup } from "#test/harness/icctl/liveness/liveness-testbed";
import { describeComponentRows } from "./component-rows.ts";
import type { DetectionListener } from "./table.ts";
import { describeTrafficRows, TRAFFIC_ROWS } from "./traffic-rows.ts";

const SETUPS: readonly LivenessSetup[] = [
  { controller: "ovn-ic-tools", release: "sid", icSb: "standalone" },
  { controller: "ovn-ic-tools", release: "sid", icSb: "clustered" },
  { controller: "upstream", release: "23.03.1", icSb: "standalone" },
  { controller: "upstream", release: "23.03.1", icSb: "clustered" },
];

const lines: string[] = [];

function recordFor(controller: string): DetectionListener {
  return (fault, alert, seconds) =>
    void lines.push(`| ${fault} | ${controller} | ${alert} | ${seconds.toFixed(0)} s |\n`);
}

// The deployments run concurrently, because the tests mostly wait.
describe.concurrent("traffic", () => describeTrafficRows(TRAFFIC_ROWS, recordFor("ovn-ic-tools")));
for (const setup of SETUPS)
  describe.concurrent("components", () => describeComponentRows(setup, recordFor(setup.controller)));

afterAll(() => {
  process.stdout.write(
    `| fault | controller | alert | fired after |\n|---|---|---|---|\n${lines.sort().join("")}`,
  );
});
