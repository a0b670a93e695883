// Compares the findings on one routing domain with those on the whole deployment, for the failing case of each check.

import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "#test/unit/analysis/doctor/cases/all";

const SCOPED_CHECKS = DOCTOR_CHECKS.filter(({ needsAllDomains }) => needsAllDomains !== true);

function listFindings(deployment: DeploymentState): string[] {
  const { findings } = runChecks(deployment, SCOPED_CHECKS, { verbose: true });
  return findings.map(({ code, zone, severity, text }) => `${code} ${zone} ${severity} ${text}`);
}

/** Returns one selector for each transit switch, transit router and logical router, including stale ones. */
function listSelectors({ ic, loadedZones }: DeploymentState): DomainSelector[] {
  const views = [...loadedZones.values()];
  const switches = [
    ...[...ic.icNb.Transit_Switch, ...ic.icNb.Transit_Router].map(({ name }) => name),
    ...[...ic.icSb.Port_Binding, ...ic.icSb.Datapath_Binding].map((row) => row.transit_switch),
    ...views.flatMap(({ view }) => Array.from(view.nbIndexes.switchByTransitSwitch.keys(), String)),
  ];
  const routers = views.flatMap(({ name, view }) =>
    [...view.nb.Logical_Router].map(({ _uuid }) => `${name}/${_uuid}`),
  );
  return [
    ...[...new Set(switches)].map((name) => ({ switches: [name] })),
    ...routers.map((text) => ({ routers: [text] })),
  ];
}

/** The findings about rows that no router or transit switch leads to: service monitors and a switch of the cases. */
const OUTSIDE_ANY_DOMAIN = /^IC0208 .* backend 10\.0\.2\.5 |^IC0223 |^IC0209 .* switch ls8:/;

const SCOPED_CASES = CASES.filter(({ code }) => SCOPED_CHECKS.some((check) => check.code === code));

test.each(sampleCases(SCOPED_CASES))(
  "the domains together have the same findings as the deployment for $code (case %$)",
  ({ mutate }) => {
    const fixture = new DeploymentFixture();
    mutate(fixture);
    const deployment = new DeploymentState(fixture.dumps);
    const scoped = listSelectors(deployment).flatMap((selector) =>
      listFindings(selectDomains(deployment, selector)),
    );
    expect([...new Set(scoped)].sort()).toEqual(
      [...new Set(listFindings(deployment))].filter((text) => !OUTSIDE_ANY_DOMAIN.test(text)).sort(),
    );
  },
);

test("a check that counts all domains is reported as skipped", () => {
  const deployment = selectDomains(new DeploymentState(new DeploymentFixture().dumps), { switches: ["ts1"] });
  expect(runChecks(deployment, DOCTOR_CHECKS).skipped).toContainEqual(
    expect.objectContaining({ failed: false, checks: expect.arrayContaining(["IC0802"]) }),
  );
});

test("a domain cannot be selected while the routes of all domains exceed a zone's limit", () => {
  const select = (limit: number) => {
    const options = { "ic-route-learn": "true", "ic-max-routes": String(limit) };
    const fixture = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { options });
    return () => selectDomains(new DeploymentState(fixture.dumps), { switches: ["ts1"] });
  };
  expect(select(1)).not.toThrow();
  expect(select(0)).toThrow("the ic-max-routes limit of zone az1 is exceeded");
});

test("a transit switch with a localnet port selects a router whose port is not yet in IC-SB", () => {
  const link = {
    name: "ts1-lr9",
    type: "router",
    addresses: ["router"],
    options: { "router-port": "lr9-ts1" },
  };
  const port = { name: "lr9-ts1", mac: "0a:00:00:00:00:09", networks: ["169.254.100.9/24"] };
  const fixture = new DeploymentFixture()
    .add("az1.nb", "Logical_Router_Port", port)
    .add("az1.nb", "Logical_Router", { name: "lr9", ports: [port.name] });
  for (const row of [link, { name: "physical", type: "localnet", addresses: ["unknown"] }])
    fixture.append("az1.nb", ["Logical_Switch", "ts1", "ports"], "Logical_Switch_Port", row);
  const { loadedZones } = selectDomains(new DeploymentState(fixture.dumps), { switches: ["ts1"] });
  const routers = [...(loadedZones.get("az1")?.view.nb.Logical_Router ?? [])];
  expect(routers.map(({ name }) => name).sort()).toEqual(["lr1", "lr9"]);
});
