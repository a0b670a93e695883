/** Verifies a new attachment on rows that differ from its plan. */

import { assert, expect, test } from "vitest";
import { compareReachability } from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { planChange, SimulatedDeployment } from "#operations/pipeline/index";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { findBrokenPaths, listLaggingZones } from "#operations/pipeline/verify/broken-paths";
import { verifyChange } from "#operations/pipeline/verify/verify-change";
import { UNKNOWN } from "../../liveness-results.ts";
import {
  addRoute,
  addSwitch,
  applySteps,
  attach,
  attachPrivate,
  buildHub,
  detach,
  dropFrom,
  FILTER,
  ONLY_SERVICE,
  setOptions,
  unbindGateway,
  updatePort,
} from "../hub-edits.ts";
import { buildFault, ScriptedSession } from "../scripted-session.ts";

const TIMEOUT_MS = 5000;
const BEFORE = await buildHub([attach("service", {}, "hub"), attach("green", ONLY_SERVICE, "green")]);
const EDITS = attach("red", ONLY_SERVICE, "red");
const PLAN = await planChange(BEFORE, { edits: EDITS });
const PLANNED = PLAN.outcome?.traced ?? assert.fail("no path was traced");

const unbind = (zone: string, port: string): DatabaseEdit<"sb"> => ({
  database: "sb",
  zone,
  fill: (txn) => {
    for (const { _uuid } of txn.find("Port_Binding", "logical_port", port))
      txn.update("Port_Binding", _uuid, { chassis: null });
  },
});

/** Applies an edit to the planned rows. No controller reacts. */
async function alter(edit: DatabaseEdit, planned = PLANNED): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(planned);
  await simulation.apply(edit);
  return simulation.getState();
}

/** The change has created this port. No check of the rows reports it, because it is not on a transit. */
const DISABLE_PORT = updatePort("red", { enabled: false }, "red-net");
const BROKEN = await alter(DISABLE_PORT);

async function verify(live: DeploymentState, faults: Probed[] = [], repairedAt?: number) {
  const scripted = new ScriptedSession(live);
  scripted.onWait = () => scripted.now === repairedAt && scripted.setState(PLANNED);
  const expected = { ...PLAN, faults, isWritten: true, request: { edits: [] } };
  const options = { timeout: TIMEOUT_MS, signal: new AbortController().signal };
  return { ...(await verifyChange(scripted.session, expected, options)), endedAt: scripted.now };
}

test("a new path that the change's own port breaks is an error after the timeout", async () => {
  const { result, findings, endedAt } = await verify(BROKEN);
  expect([result, endedAt]).toEqual(["failed", TIMEOUT_MS]);
  expect(findings).toMatchObject([
    {
      text: expect.stringMatching(/az1\/red 10\.11\.0\.0\/24 to az2\/service 10\.99\.0\.0\/24.*red-red-net/),
      hints: [{ argv: expect.arrayContaining(["trace"]) }],
    },
  ]);
});

test("the change is verified as soon as its paths work", async () => {
  expect(await verify(BROKEN, [], 1000)).toMatchObject({ result: "verified", endedAt: 1000 });
});

test.each<[string, DatabaseEdit]>([
  ["a policy that drops the traffic", dropFrom("service", "ip4")],
  ["a policy on the attached router", dropFrom("red", "ip4")],
  ["a deleted subnet", detach("service", "service-net")],
  ["a port that has lost its gateway", unbindGateway("service")],
  ["an unbound remote port", unbind("az1", "ts-hub-service")],
])("another client's change does not fail the verification: %s", async (_, edit) => {
  const live = await alter(edit);
  expect(compareReachability(PLANNED, live).map(({ effect }) => effect)).toContain("lost");
  expect(await verify(live)).toMatchObject({ result: "verified", endedAt: 0 });
});

test.each<[string, Probed, string]>([
  ["runs from cron", buildFault("az2", { liveness: UNKNOWN, runsFromCron: true }), "unverified"],
  ["has a stopped controller", buildFault("az2"), "unverified"],
  ["has a stopped ovn-northd", buildFault("az1", { kind: "northd" }), "unverified"],
  ["has a controller that cannot be tested", buildFault("az2", { liveness: UNKNOWN }), "failed"],
  ["has a stopped gateway", buildFault("az2", { kind: "gateway", chassis: "gw9" }), "failed"],
])("the result of a broken path through a zone that %s", async (_, fault, result) => {
  expect(await verify(BROKEN, [fault])).toMatchObject({ result });
});

test("a zone that the path does not use excuses nothing", async () => {
  expect(await verify(BROKEN, [buildFault("az3")])).toMatchObject({ result: "failed" });
});

test("the paths of a zone with an unclaimed port are not judged", () => {
  assert(PLAN.outcome !== null);
  const lagging = listLaggingZones([], [{ zone: "az1", text: "unclaimed" }]);
  expect(findBrokenPaths(BROKEN, PLAN.outcome, lagging)).toEqual([]);
});

test("another client's filter on the change's own port is not a fault", async () => {
  assert(PLAN.outcome !== null);
  const live = await applySteps(PLANNED, [setOptions("red", { [FILTER]: "10.250.0.0/24" })]);
  expect(compareReachability(PLANNED, live).map(({ effect }) => effect)).toContain("lost");
  expect(findBrokenPaths(live, PLAN.outcome, new Set())).toEqual([]);
});

test("a path is not judged if a lagging zone lies between its ends", async () => {
  // Only green, in az2, connects the routers red and blue of az1.
  const before = await buildHub([
    addSwitch("ts-own"),
    [...attach("green"), attachPrivate("green", "ts-own")],
    [...attach("blue").slice(0, 1), attachPrivate("blue", "ts-own")],
    [addRoute("green", "10.22.0.0/16", "169.254.1.22"), addRoute("blue", "10.11.0.0/24", "169.254.1.33")],
  ]);
  const { outcome } = await planChange(before, { edits: attach("red") });
  assert(outcome?.traced !== undefined);
  const live = await alter(DISABLE_PORT, outcome.traced);
  expect(findBrokenPaths(live, outcome, new Set())).not.toEqual([]);
  expect(findBrokenPaths(live, outcome, new Set(["az2"]))).toEqual([]);
});
