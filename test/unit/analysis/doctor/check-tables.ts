/** Table-driven tests of a single check. They assign no paths to the findings, which makes a case cheap. */
import { expect, test } from "vitest";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import { getCheck, runChecks } from "#analysis/doctor/index";
import type { CheckCode } from "#analysis/doctor/model/check";
import { isDeploymentCheck } from "#analysis/doctor/model/check";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { DeploymentFixture } from "./deployment-fixture.ts";

export type Row = Readonly<Record<string, unknown>>;

/** Changes the healthy deployment. */
export type Scenario = (fixture: DeploymentFixture) => DeploymentFixture | DeploymentDumps;

type Case = readonly [input: string, scenario: Scenario, ...expected: (string | RegExp)[]];

export function buildState(scenario: Scenario): DeploymentState {
  const result = scenario(new DeploymentFixture());
  return new DeploymentState(result instanceof DeploymentFixture ? result.dumps : result);
}

/** Each case lists a part of every expected finding, which has the form `SEVERITY in ZONE: TEXT`. */
export function itReports(code: CheckCode, cases: readonly Case[]): void {
  for (const [input, scenario, ...expected] of cases)
    test(`${code} ${expected.length === 0 ? "does not report" : "reports"} ${input}`, () => {
      const { findings } = runChecks(buildState(scenario), [getCheck(code)], { withoutPaths: true });
      expect(findings.map(({ severity, zone, text }) => `${severity} in ${zone ?? "ic"}: ${text}`)).toEqual(
        expected.map((part) =>
          typeof part === "string" ? expect.stringContaining(part) : expect.stringMatching(part),
        ),
      );
    });
}

/** Returns the findings of a check as the check itself reports them, before their fixes are reviewed. */
export function listRawFindings(code: CheckCode, scenario: Scenario) {
  const deployment = buildState(scenario);
  const check = getCheck(code);
  if (isDeploymentCheck(check)) return [...check.find(deployment, deployment)];
  return [...deployment.loadedZones.values()].flatMap((zone) => [
    ...check.findIn(zone, dryRunZone(zone), deployment, check),
  ]);
}

/** Each case lists the end of every command for the first finding, which has the form `COMMAND if CONDITION`. */
export function itSuggests(code: CheckCode, cases: readonly Case[]): void {
  for (const [input, scenario, ...expected] of cases)
    test(`${code} suggests ${expected.length === 0 ? "no" : "a"} command for ${input}`, () => {
      const [finding] = listRawFindings(code, scenario);
      expect(
        finding?.fix.map(({ argv, condition }) => argv.join(" ") + (condition ? ` if ${condition}` : "")),
      ).toEqual(
        expected.map((end) =>
          expect.stringMatching(
            typeof end === "string" ? `${end.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&")}$` : end,
          ),
        ),
      );
    });
}

/** Makes az2 a peer, whose databases are not configured. */
export function asPeer({ dumps }: DeploymentFixture): DeploymentDumps {
  return { ...dumps, zones: dumps.zones.slice(0, 1) };
}

export function setOptions(fixture: DeploymentFixture, n: 1 | 2, options: Row): DeploymentFixture {
  return fixture.set(`az${n}.nb`, "NB_Global", `az${n}`, { options });
}

export function setNorthd(fixture: DeploymentFixture, release: string): DeploymentFixture {
  return setOptions(fixture, 1, { northd_internal_version: `${release}-20.37.0-80.1` });
}

export function setRouter(fixture: DeploymentFixture, n: 1 | 2, columns: Row): DeploymentFixture {
  return fixture.set(`az${n}.nb`, "Logical_Router", `lr${n}`, columns);
}

/** Sets columns of a port of lr1 or lr2. */
export function setPort(fixture: DeploymentFixture, name: string, columns: Row): DeploymentFixture {
  return fixture.set(name.startsWith("lr1") ? "az1.nb" : "az2.nb", "Logical_Router_Port", name, columns);
}

const CHILD_COLUMNS = {
  Logical_Router_Policy: "policies",
  Logical_Router_Static_Route: "static_routes",
  Load_Balancer: "load_balancer",
  NAT: "nat",
};

/** Gives lr1 or lr2 the rows `row0`, `row1` and so on. The router keeps its learned route and its discard route. */
export function addToRouter(
  fixture: DeploymentFixture,
  n: 1 | 2,
  table: keyof typeof CHILD_COLUMNS,
  ...columns: readonly Row[]
): DeploymentFixture {
  const rows = columns.map((row, i) => ({ _uuid: `row${i}`, ...row }));
  const kept = [`10.0.${3 - n}.1/24`, "discard"].filter((name) => fixture.has(`az${n}.nb`, table, name));
  return setRouter(fixture.add(`az${n}.nb`, table, ...rows), n, {
    [CHILD_COLUMNS[table]]: [...kept, ...rows.map(({ _uuid }) => _uuid)],
  });
}

export function addRoutes(fixture: DeploymentFixture, n: 1 | 2, ...rows: readonly Row[]): DeploymentFixture {
  return addToRouter(fixture, n, "Logical_Router_Static_Route", ...rows);
}

export function route(prefix: string, nexthop: string, more: Row = {}): Row {
  return { ip_prefix: prefix, nexthop, ...more };
}

/** Returns lr1's copy of the route that `advertise` adds to az2. */
export function learned(prefix: string, origin = "static", more: Row = {}): Row {
  const external_ids = { "ic-learned-route": labelToUuid("icSb", "Route", `az2 ${prefix}`) };
  return route(prefix, "169.254.100.2", { external_ids, options: { origin }, ...more });
}

/** Adds a static route of az1 or az2 to IC-SB. */
export function advertise(fixture: DeploymentFixture, n: 1 | 2, prefix: string, more: Row = {}) {
  return fixture.add("ic.sb", "Route", {
    _uuid: `az${n} ${prefix}`,
    transit_switch: "ts1",
    availability_zone: `az${n}`,
    origin: "static",
    ...route(prefix, `169.254.100.${n}`, more),
  });
}

export function addVips(fixture: DeploymentFixture, n: 1 | 2, ...vips: readonly string[]): DeploymentFixture {
  const balancers = vips.map((vip, i) => ({ name: `web${i}`, vips: { [vip]: `10.0.${n}.5:80` } }));
  return addToRouter(fixture, n, "Load_Balancer", ...balancers);
}

export function addNat(fixture: DeploymentFixture, n: 1 | 2, type: string, ...addresses: readonly string[]) {
  const rules = addresses.map((external_ip) => ({ type, external_ip, logical_ip: `10.0.${n}.5` }));
  return addToRouter(fixture, n, "NAT", ...rules);
}

/** Applies changes that return no fixture, such as those in gateway-mutations.ts. */
export function mutate(
  fixture: DeploymentFixture,
  ...mutations: readonly ((fixture: DeploymentFixture) => unknown)[]
): DeploymentFixture {
  for (const mutation of mutations) mutation(fixture);
  return fixture;
}
