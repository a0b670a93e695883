// Tests that findings are confirmed by further observations. Each test scripts the states that are read.
import { expect, test } from "vitest";
import { confirmFindings, DOCTOR_CHECKS, FindingConfirmer } from "#analysis/doctor/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, STOPPED } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { HOUR_MS } from "#test/harness/wait";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addRoutedNetworks, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { aggregateInAz2 } from "./cases/aggregates.ts";

/** Returns a fixture in which az1 has not yet advertised the networks 10.0.N.0/24. */
function withPendingRoutes(...numbers: number[]): DeploymentFixture {
  const networks = [1, ...numbers].map((n) => `10.0.${n}.1/24`);
  return new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks });
}

const addTypo = (fixture: DeploymentFixture) =>
  fixture.set("az2.nb", "NB_Global", "az2", { options: { "ic-route-denylist": "nonsense" } });

/** Confirms the findings of the first state. Fails if more than the given states are read. */
async function confirm(timeout: number, ...states: { readonly dumps: DeploymentDumps }[]) {
  const read = async () => {
    const next = states.shift();
    if (next === undefined) throw new Error("the databases were read too often");
    return new DeploymentState(next.dumps);
  };
  const { report } = await confirmFindings(await read(), {
    checks: DOCTOR_CHECKS,
    timeout,
    readAgain: read,
    selectShown: ({ findings }) => findings,
  });
  expect(states).toEqual([]);
  return report.findings.map(({ severity, name, text }) => `${severity} ${name}: ${text}`);
}

const TYPO = expect.stringMatching(/^warning filter-entry-invalid/);

test("a misconfiguration is reported after one observation", async () => {
  expect(await confirm(HOUR_MS, addTypo(new DeploymentFixture()))).toEqual([TYPO]);
});

test("a series of different pending changes is not reported", async () => {
  expect(
    await confirm(HOUR_MS, withPendingRoutes(7, 8), withPendingRoutes(8, 9), withPendingRoutes(9)),
  ).toEqual([]);
});

test("a misconfiguration is reported although new changes are always pending", async () => {
  const states = [5, 6, 7, 8, 9].map((n) => addTypo(withPendingRoutes(n)));
  expect(await confirm(HOUR_MS, ...states)).toEqual([TYPO]);
});

test("a finding that lasts while a change passes through several components is not reported", async () => {
  const states = [addTypo(withPendingRoutes(7)), addTypo(withPendingRoutes(8)), new DeploymentFixture()];
  expect(await confirm(HOUR_MS, ...states)).toEqual([]);
});

test("a change that is pending at the timeout is an error that names that change, not a newer one", async () => {
  expect(await confirm(0, withPendingRoutes(6, 8), withPendingRoutes(7, 8))).toEqual([
    expect.stringMatching(
      /^error zone-out-of-date: .* 2 pending changes: insert Route 10\.0\.8\..* after 0 s\)$/,
    ),
  ]);
});

test("a switch that a working ovn-northd processes meanwhile is not reported", async () => {
  const addSwitch = (name: string) => new DeploymentFixture().add("az1.nb", "Logical_Switch", { name });
  expect(await confirm(HOUR_MS, addSwitch("ls8"), addSwitch("ls9"))).toEqual([]);
});

test("a change that waits for a stopped component is reported after one observation", async () => {
  const fixture = withPendingRoutes(7)
    .add("az1.nb", "Logical_Switch", { name: "ls8" })
    .setLiveness("az1", { controller: STOPPED, northd: STOPPED });
  expect((await confirm(HOUR_MS, fixture)).map((line) => line.split(":")[0])).toEqual([
    "error northd-behind",
    "error controller-not-running",
    "warning zone-out-of-date",
  ]);
});

/** Returns a fixture in which az1's transit port was deleted, but its advertised and learned routes remain. */
function withDeletedPort(): DeploymentFixture {
  return new DeploymentFixture()
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("ic.sb", "Port_Binding", "ts1-az1")
    .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az2.nb", "Logical_Switch_Port", "ts1-az1");
}

const ADVERTISED = /^error advertised-route-stale: .*169\.254\.100\.1$/;
const LEARNED = /^warning learned-route-stale: zone az1 .*169\.254\.100\.2$/;

test("the routes that OVN 23.03 leaves after a port is deleted are reported after one observation", async () => {
  expect(await confirm(HOUR_MS, withDeletedPort().runOvnController("az1", "23.03.1"))).toEqual(
    expect.arrayContaining([expect.stringMatching(ADVERTISED), expect.stringMatching(LEARNED)]),
  );
});

test("a route that OVN 23.03 leaves behind is reported although another one is being withdrawn", async () => {
  const route = {
    availability_zone: "az1",
    ip_prefix: "10.0.9.0/24",
    nexthop: "169.254.100.1",
    origin: "static",
  } as const;
  const fixture = new DeploymentFixture()
    .runOvnController("az1", "23.03.1")
    .add("ic.sb", "Route", { ...route, _uuid: "leftover", transit_switch: "ts9" })
    .add("ic.sb", "Route", { ...route, _uuid: "withdrawn", transit_switch: "ts1" });
  const checks = DOCTOR_CHECKS.filter(({ name }) => name === "advertised-route-stale");
  const tracker = new FindingConfirmer(HOUR_MS);
  // While a change is pending, any other finding needs a second observation, but not the timeout.
  tracker.observe(new DeploymentState(fixture.dumps), checks, 0);
  const { report } = tracker.observe(new DeploymentState(fixture.dumps), checks, 1);
  expect(report.findings).toMatchObject([{ severity: "error", rows: [{}] }]);
});

test("the advertised routes of a deleted port are awaited with OVN 26.03, which withdraws them", async () => {
  const fixture = withDeletedPort().runOvnController("az1", "26.03.1");
  expect(await confirm(0, fixture, fixture)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^error advertised-route-stale: .* after 0 s\)$/),
      expect.stringMatching(LEARNED),
    ]),
  );
});

test("the discard route of an aggregate remains a warning after a rollback to OVN's controller", async () => {
  const fixture = aggregateInAz2(new DeploymentFixture())
    .runOvnController("az2", "26.03.1")
    .set("ic.sb", "Route", "az2", {
      external_ids: { "nb-id": labelToUuid("nb", "Logical_Router_Static_Route", "discard") },
    });
  const checks = DOCTOR_CHECKS.filter(({ name }) => name === "row-stale");
  const { report } = await confirmFindings(new DeploymentState(fixture.dumps), {
    checks,
    timeout: 0,
    readAgain: () => Promise.reject(new Error("the databases were read again")),
    selectShown: ({ findings }) => findings,
  });
  expect(report.findings).toMatchObject([{ severity: "warning" }]);
});

test("an observation in which a database is unreadable clears no finding", async () => {
  const incomplete = { dumps: { ...new DeploymentFixture().dumps, icSb: buildUnreachable("icSb") } };
  const states = [addTypo(withPendingRoutes(7)), incomplete, addTypo(new DeploymentFixture())];
  expect(await confirm(HOUR_MS, ...states)).toEqual([TYPO]);
});

/** Returns a fixture in which az2 has advertised the networks 10.9.N.0/24, but az1 has not yet learned them. */
function withUnlearnedRoutes(...numbers: number[]): DeploymentFixture {
  const prefixes = numbers.map((n) => `10.9.${n}.0/24`);
  const fixture = addRoutedNetworks(createDeploymentWithVms(), prefixes);
  for (const prefix of prefixes) {
    const ids = {
      "lr-id": labelToUuid("nb", "Logical_Router", "lr2"),
      "nb-id": labelToUuid("nb", "Logical_Router_Static_Route", prefix),
    };
    fixture
      .drop("az1.nb", "Logical_Router_Static_Route", prefix)
      .set("ic.sb", "Route", prefix, { external_ids: ids });
  }
  return setRoutes(fixture, "keep");
}

test("paths whose routes are on their way are not reported, although every observation has some", async () => {
  expect(await confirm(HOUR_MS, withUnlearnedRoutes(1), withUnlearnedRoutes(2))).toEqual([]);
});

test("a path whose route is pending at the timeout makes the pending change an error", async () => {
  expect(await confirm(0, withUnlearnedRoutes(1), withUnlearnedRoutes(1))).toEqual([
    expect.stringMatching(/^error zone-out-of-date/),
  ]);
});

test("a broken path is reported although other routes are always on their way", async () => {
  const states = [1, 2, 3, 4, 5].map((n) =>
    withUnlearnedRoutes(n).set("az2.nb", "Logical_Switch_Port", "ls2-lr2", { enabled: false }),
  );
  expect(await confirm(HOUR_MS, ...states)).toEqual([
    expect.stringMatching(/^error port-disabled: .*ls2-lr2/),
  ]);
});
