/** Table-driven tests of a single check. They assign no paths to the findings, which makes a case cheap. */
import { expect, test } from "vitest";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import { getCheck, runChecks } from "#analysis/doctor/index";
import type { CheckCode } from "#analysis/doctor/model/check";
import { isDeploymentCheck } from "#analysis/doctor/model/check";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { Zone } from "#test/harness/analysis/fixture-mutations";
import { addLoadBalancers, addNat, nat, route } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { formatFix } from "../fixes/fix-fixtures.ts";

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
      expect(finding?.fix.map(formatFix)).toEqual(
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

/** Returns lr1's copy of the route that `advertise` adds to az2. */
export function learned(prefix: string, origin = "static", more: Row = {}): Row {
  const external_ids = { "ic-learned-route": labelToUuid("icSb", "Route", `az2 ${prefix}`) };
  return route(prefix, "169.254.100.2", { external_ids, options: { origin }, ...more });
}

export const addVips = (n: Zone, ...vips: readonly string[]) =>
  addLoadBalancers(
    n,
    `lr${n}`,
    ...vips.map((vip, i) => ({ name: `web${i}`, vips: { [vip]: `10.0.${n}.5:80` } })),
  );

export const addNatAddresses = (n: Zone, type: string, ...addresses: readonly string[]) =>
  addNat(n, ...addresses.map((address) => nat(type, address, `10.0.${n}.5`)));
