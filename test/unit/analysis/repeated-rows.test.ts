/** Tests that equal routes count once, and that the work of each analysis is linear in the number of repeated rows. */

import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute, summarizeRoutes } from "#analysis/explain/index";
import { computeStatus } from "#analysis/status/status";
import { traceFamily } from "#analysis/trace/trace-traffic";
import { computeZoneImpact } from "#core/sync/impact/impact";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { simulate } from "#core/sync/simulation/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { countCallsForBoth } from "#test/harness/analysis/call-counts";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { sampleCases } from "#test/harness/combinations";
import { addShop } from "./doctor/cases/load-balancers.ts";
import { setRoutes } from "./reachability/fixtures.ts";
import { LEARNED_COLUMNS, REPEATED_ROWS } from "./repeated-rows.ts";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./trace/fixtures.ts";

const HTTP = { protocol: "tcp", port: 80 } as const;

async function runAnalyses({ dumps }: DeploymentFixture): Promise<void> {
  const [state, plain] = [new DeploymentState(dumps), new DeploymentState(createDeploymentWithVms().dumps)];
  computeStatus(state, { baseline: plain });
  computeStatus(plain, { baseline: state });
  for (const target of ["vm2", "10.9.9.9"]) traceFamily(state, { source: "vm1", target, service: HTTP });
  for (const text of ["10.0.2.0/24", "10.0.2.10", "10.7.0.0/24"])
    explainRoute(state, { text, from: null, to: null });
  summarizeRoutes(state, { zone: "az1", router: "lr1" }, "ts1");
  for (const { view } of state.loadedZones.values())
    computeZoneImpact(view, (await simulate(view.sources, RECONCILERS)).view);
}

const ROWS = 60;

/** This scan also looks up a router in an index for each route. */
const LEARNED_ROUTE_SCAN = /probes\/filtered-paths\.|\/(?:maps|counted-tables|row-index)\./;

/** The files that scan the rows once for each traced path. This is linear, because a trace has at most 500 paths. */
const SCANS_PER_PATH: Readonly<Record<string, RegExp>> = {
  "default ECMP routes": /stages\/missed-routes\./,
  "advertised ECMP routes": LEARNED_ROUTE_SCAN,
  "learned ECMP routes that a filter rejects": LEARNED_ROUTE_SCAN,
  "withdrawn members of an ECMP route": LEARNED_ROUTE_SCAN,
  "different backends": /reachability\/backends\.|trace\/(?:stages\/load-balancers|trace)\./,
};

test.each(sampleCases(Object.entries(REPEATED_ROWS)))(
  "twice as many %s at most double the work",
  async (kind, create) => {
    const [before, after] = await countCallsForBoth([create(ROWS), create(2 * ROWS)], runAnalyses);
    expect(before.size).toBeGreaterThan(1000);
    // A function that is called for each pair of rows has four times as many calls. Sorting stays below a factor of 3.
    const quadratic = [...after].filter(
      ([name, calls]) => calls > ROWS ** 2 && calls > 3 * (before.get(name) ?? 0),
    );
    expect(quadratic.filter(([name]) => !SCANS_PER_PATH[kind]?.test(name))).toEqual([]);
  },
);

test.each([
  ["25.03.1", "; upgrade OVN's ovn-ic to 26.03.0, which fixes one cause"],
  ["26.03.0", ""],
])("600 copies of a learned route are one path and one warning on OVN %s", (release, advice) => {
  const { dumps } = setRoutes(
    createDeploymentWithVms(),
    "keep",
    ...Array(599).fill(LEARNED_COLUMNS),
  ).runOvnController("az1", release);
  const { forward } = runTrace(dumps);
  expect(summarizeVerdict(forward)).toBe("reachable -");
  expect(forward.paths[0]?.steps[1]).toMatchObject({ route: { tie: null } });
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
  expect(findings.filter(({ code }) => code.startsWith("IC06"))).toMatchObject([
    {
      code: "IC0657",
      severity: "warning",
      text: `router lr1 has 600 copies of route 10.0.2.0/24 via 169.254.100.2${advice}`,
    },
  ]);
});

test("a backend that is listed 600 times is one path", () => {
  const { dumps } = addShop(createDeploymentWithVms(), Array(600).fill("10.0.2.10:80").join());
  expect(summarizeVerdict(runTrace(dumps, "vm1", "10.9.9.9", HTTP).forward)).toBe("reachable -");
});
