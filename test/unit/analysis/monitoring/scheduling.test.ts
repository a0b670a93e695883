/** Tests which changes make the monitor repeat an analysis. */
import type { Change } from "ovsdb-client-ts";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { IncrementalHealth } from "#analysis/monitoring/index";
import { isUnusedHypervisorChange, listUsedChassis } from "#analysis/monitoring/shards/hypervisors";
import { CONTROLLER_PROBLEM_KEY, CRON_LAST_RUN_KEY } from "#core/schema/keys/index";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { markChangedRows } from "#test/harness/analysis/row-changes";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";
import { Follower, listCodes, TIMEOUT_MS } from "./follower.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const NB = { database: "nb", zone: 0 } as const;
const SB = { database: "sb", zone: 0 } as const;
const deployment = buildDeployment(addChassis("hv8", "hypervisor"));

function createUpdate(table: string, row: object, columns: object): Change {
  const old = { _uuid: labelToUuid("nb", table, "row"), ...row };
  return { table, uuid: old._uuid, old, new: { ...old, ...columns }, changed: new Set(Object.keys(columns)) };
}

const setId = (key: string) => ({ external_ids: new Map([[key, "1"]]) });

test.each<[string, boolean, string, object]>([
  ["a sequence number", false, "NB_Global", { nb_ic_cfg: 2 }],
  ["a sequence number and a name", true, "NB_Global", { nb_ic_cfg: 2, name: "az3" }],
  ["Neutron's liveness check", false, "NB_Global", setId("neutron:liveness_check_at")],
  ["the time of a cron run", false, "NB_Global", setId(CRON_LAST_RUN_KEY.name)],
  ["a controller's published problem", false, "NB_Global", setId(CONTROLLER_PROBLEM_KEY.name)],
  ["another external ID", true, "NB_Global", setId("owner")],
  ["a Neutron ID of a router", true, "Logical_Router", setId("neutron:router_name")],
])("a change of %s needs an evaluation: %s", (_, expected, table, columns) => {
  const monitor = new IncrementalHealth(TIMEOUT_MS);
  runSteps(monitor.evaluate(deployment, []));
  monitor.markChanged(NB, createUpdate(table, { external_ids: new Map() }, columns));
  expect(monitor.dueAt <= performance.now()).toBe(expected);
});

test("a finding shows the new problem of a controller that was already impaired", () => {
  const buildImpaired = (text: string) =>
    buildDeployment((fixture) =>
      fixture.setLiveness("az1", { controller: { state: "not-working", cause: "impaired", text } }),
    );
  const follower = new Follower(buildImpaired("is not working: cannot connect to IC-SB")).advance(TIMEOUT_MS);
  follower.change(buildImpaired("is not working: cannot connect to IC-NB")).advance(TIMEOUT_MS);
  expect(follower.report.health.findings).toMatchObject([
    { code: "IC0205", text: expect.stringContaining("cannot connect to IC-NB") },
  ]);
});

test("a small deployment is evaluated as a whole, and is current only after its changes are evaluated", () => {
  const monitor = new IncrementalHealth(TIMEOUT_MS);
  expect(monitor.isComplete).toBe(false);
  runSteps(monitor.evaluate(deployment, []));
  // One evaluation is for the checks of the servers.
  expect(monitor).toMatchObject({ isComplete: true, evaluations: 2, currentAt: performance.now() });

  const changed = buildDeployment(addChassis("hv8", "hypervisor"), (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
  );
  const evaluatedAt = performance.now();
  vi.advanceTimersByTime(1000);
  markChangedRows(monitor, deployment, changed);
  expect(monitor.currentAt).toBe(evaluatedAt);
  runSteps(monitor.evaluate(changed, []));
  expect(monitor).toMatchObject({ evaluations: 3, currentAt: evaluatedAt + 1000 });
  expect(listCodes(monitor.health.findings)).toEqual(new Follower(changed).codes);
});

test("a shard whose rows are the same is not analyzed again", () => {
  const follower = new Follower(deployment);
  const before = follower.incremental.evaluations;
  const [router = {}] = deployment.rows.zones[0]?.nb.table("Logical_Router") ?? [];
  follower.incremental.markChanged(NB, createUpdate("Logical_Router", router, { name: "lr1" }));
  // Only the checks that count the rows of all domains run.
  expect(follower.advance(0).incremental.evaluations).toBe(before + 1);
});

test("the CPU time omits the checks of all domains and earlier evaluations, and decides the next pause", () => {
  // Each evaluation takes 10 ms, of which the process runs for 4 ms.
  vi.spyOn(process, "cpuUsage").mockImplementation((previous) => {
    if (previous === undefined) vi.advanceTimersByTime(10);
    return { user: 3000, system: 1000 };
  });
  const { incremental } = new Follower(deployment);
  expect(incremental.evaluations).toBe(3);
  expect(incremental.sumCpuTimeSince(0)).toBe(8);
  expect(incremental.sumCpuTimeSince(performance.now() + 1)).toBe(0);

  vi.advanceTimersByTime(1000);
  const { currentAt } = incremental;
  const [global = {}] = deployment.rows.zones[0]?.nb.table("NB_Global") ?? [];
  incremental.markChanged(NB, createUpdate("NB_Global", global, { name: "az1" }));
  runSteps(incremental.evaluate(deployment, [], 9));
  expect(incremental).toMatchObject({ evaluations: 3, currentAt });
  runSteps(incremental.evaluate(deployment, [], 10));
  expect(incremental.evaluations).toBeGreaterThan(3);
});

test("a round evaluates more shards during the start, unless the caller limits its duration", () => {
  vi.spyOn(process, "cpuUsage").mockImplementation((previous) => {
    if (previous === undefined) vi.advanceTimersByTime(150);
    return { user: 0, system: 0 };
  });
  const tenants = new DeploymentState(buildTenantFixture(8).dumps);
  const countRound = (monitor: IncrementalHealth, maxDuration?: number) => {
    const before = monitor.evaluations;
    runSteps(monitor.evaluate(tenants, [], maxDuration));
    return monitor.evaluations - before;
  };
  expect(countRound(new IncrementalHealth(TIMEOUT_MS, 1), 0)).toBe(2);

  // Two shards of tenants, the checks of all domains, and those of the servers.
  const monitor = new IncrementalHealth(TIMEOUT_MS, 1);
  expect(countRound(monitor)).toBe(4);
  const [global = {}] = tenants.rows.zones[0]?.nb.table("NB_Global") ?? [];
  monitor.markChanged(NB, createUpdate("NB_Global", global, { name: "az1" }));
  expect(countRound(monitor)).toBe(2);
});

const [HYPERVISOR = {}] = [...(deployment.rows.zones[0]?.sb.table("Chassis") ?? [])].filter(
  ({ name }) => name === "hv8",
);
const withOption = (key: string, value: string) => ({ options: new Map([[key, value]]) });

test.each<[object, boolean]>([
  [{}, true],
  [{ chassis_name: "" }, true],
  [{ chassis_name: "hv9" }, true],
  [{ chassis_name: "hv8" }, false],
  [{ gateway: "hv8" }, false],
  [withOption("chassis", "hv8"), false],
  [withOption("requested-chassis", "hv9,hv8"), false],
])("next to the row %o, the hypervisor hv8 and its Encap are unused: %s", (columns, expected) => {
  const used = listUsedChassis(deployment, [{ _uuid: "row", ...columns }]);
  const encaps = [...(deployment.rows.zones[0]?.sb.table("Encap") ?? [])];
  const encap = encaps.find(({ chassis_name }) => chassis_name === "hv8") ?? {};
  const changes = [createUpdate("Chassis", HYPERVISOR, {}), createUpdate("Encap", encap, {})];
  expect(changes.map((change) => isUnusedHypervisorChange(used, SB, change))).toEqual([expected, expected]);
});

test.each(["is-interconn", "is-remote"])("a hypervisor that gets %s is no longer unused", (key) => {
  const change = createUpdate("Chassis", HYPERVISOR, { other_config: new Map([[key, "true"]]) });
  expect(isUnusedHypervisorChange(new Set(), SB, change)).toBe(false);
});
