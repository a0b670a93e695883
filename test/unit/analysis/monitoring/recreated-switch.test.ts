// Tests the health of a deployment in which az1 has missed the deletion of an earlier ts1.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { computeStatus } from "#analysis/status/status";
import { selectDomains } from "#deployment/scope/select-domains";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { missDeletion, withdrawPort } from "../doctor/cases/ports.ts";
import { diagnoseDirectly, Follower, summarizeResults, TIMEOUT_MS } from "./follower.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test("the monitor follows a port that is left over, withdrawn and attached again", () => {
  const follower = new Follower();
  for (const mutate of [missDeletion, withdrawPort]) {
    expect(follower.change(buildDeployment(mutate)).advance(TIMEOUT_MS).codes).toContain("IC0427 az1");
    expect(follower.change(buildDeployment()).advance(TIMEOUT_MS).codes).toEqual([]);
  }
});

test("a withdrawn port fails only its router", () => {
  expect(computeStatus(buildDeployment(withdrawPort))).toMatchObject({
    zones: [{ state: "healthy" }, { state: "healthy" }],
    transits: [{ name: "ts1", state: "healthy" }],
    detachedRouters: [{ name: "az1/lr1", state: "failed" }],
  });
});

test.each([
  [{ switches: ["ts1"] }, false],
  [{ routers: ["az2/lr2"] }, false],
  [{ routers: ["az1/lr1"] }, true],
])("the selection %j reports a withdrawn port: %s", (selector, isReported) => {
  const deployment = buildDeployment(withdrawPort);
  const direct = diagnoseDirectly(selectDomains(deployment, selector));
  expect(JSON.stringify(summarizeResults(direct)).includes("IC0427")).toBe(isReported);
  const served = buildMonitorDiagnosis(new Follower(deployment).advance(TIMEOUT_MS).report, selector);
  expect(summarizeResults(served)).toEqual(summarizeResults(direct));
});
