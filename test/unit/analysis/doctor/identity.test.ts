import { expect, test } from "vitest";
import { DOCTOR_CHECKS, formatIdentity, runChecks } from "#analysis/doctor/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouter } from "#test/harness/analysis/fixture-mutations";

function buildDumps(mutate: FixtureMutation): DeploymentDumps {
  const fixture = new DeploymentFixture();
  mutate(fixture);
  return fixture.dumps;
}

function listIdentities(dumps: DeploymentDumps): string[] {
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS, { verbose: true });
  return findings.map(({ id }) => id).sort();
}

const setRouterOption = (option: string) => (value: string) => setRouter(1, { options: { [option]: value } });

test.each([
  ["IC0501", setRouterOption("ic-route-filter-adv"), "10.0.0.0/33", "10.0.0.0/34"],
  ["IC0506", setRouterOption("ic-route-unknown"), "a b", "a;b"],
  ["IC0633", setRouterOption("ic-route-aggregate"), "first", "second"],
])("%s has another identity for another invalid value", (code, setValue, ...values) => {
  const identities = values.flatMap((value) => listIdentities(buildDumps(setValue(value))));
  expect(new Set(identities.filter((id) => id.startsWith(code))).size).toBe(2);
});

test("two SNAT rules with one external address have separate identities", () => {
  const dumps = buildDumps((fixture) => {
    const networks = ["10.0.1.0/25", "10.0.1.128/25"];
    for (const network of networks)
      fixture.add("az1.nb", "NAT", {
        _uuid: network,
        type: "snat",
        external_ip: "198.51.100.7",
        logical_ip: network,
      });
    return fixture
      .add("az1.nb", "Gateway_Chassis", { name: "gw1", chassis_name: "gw1" })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["gw1"] })
      .set("az1.nb", "Logical_Router", "lr1", { nat: networks });
  });
  expect(listIdentities(dumps).filter((id) => id.startsWith("IC0627"))).toEqual([
    "IC0627:az1/lr1/snat/198.51.100.7/10.0.1.0/25",
    "IC0627:az1/lr1/snat/198.51.100.7/10.0.1.128/25",
  ]);
});

test("two routers with one name have separate identities", () => {
  const router = { name: "twin", options: { "ic-route-aggregate": "invalid" } };
  const dumps = buildDumps((fixture) =>
    fixture.add("az1.nb", "Logical_Router", { _uuid: "a", ...router }, { _uuid: "b", ...router }),
  );
  expect(listIdentities(dumps).filter((id) => id.startsWith("IC0633"))).toHaveLength(2);
});

test("keys that differ only in replaced characters, slashes or a long tail have separate, short identities", () => {
  const long = "x".repeat(500);
  const keys = [["a b"], ["a_b"], ["a$b"], ["a,b"], ["a\nb"], ["a/b"], ["a", "b"], [long, "1"], [long, "2"]];
  const identities = keys.map((key) => formatIdentity("IC0650", key));
  expect(new Set(identities).size).toBe(keys.length);
  for (const identity of identities) expect(identity).toMatch(/^IC0650:[\w/@]{1,111}$/);
});
