/** Tests the reasons that `watch` reports for a removed route. */
import { expect, test } from "vitest";
import { findChangeCause } from "#analysis/events/causes";
import { compareDeployments } from "#analysis/events/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { forgetRoutes, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { noChange } from "../doctor/cases/mutations.ts";

function listReasons(kind: string, before: DeploymentFixture, after: DeploymentFixture) {
  const now = new DeploymentState(after.dumps);
  return compareDeployments(new DeploymentState(before.dumps), now)
    .differences.filter((difference) => difference.kind === kind)
    .flatMap((difference) =>
      difference.resources.map((resource) => findChangeCause(now, difference, resource)?.reason ?? null),
    );
}

const setNetworks = (port: string, networks: string[]) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", port, { networks });
const withdrawRoute = (fixture: DeploymentFixture) => fixture.drop("ic.sb", "Route", "az2");

test.each<[string, string | null, FixtureMutation]>([
  ["its network is deleted", "no-source", setNetworks("lr1-ls1", [])],
  ["advertising is disabled", "advertising-off", setZoneOptions(1, { "ic-route-adv": "false" })],
  ["the rules still advertise it", null, noChange],
])("an advertised route that is removed while %s has the reason %s", (_, reason, mutate) => {
  const after = new DeploymentFixture().drop("ic.sb", "Route", "az1");
  mutate(after);
  expect(listReasons("advertised route", new DeploymentFixture(), after)).toEqual([reason]);
});

test.each<[string, string | null, FixtureMutation]>([
  ["no zone advertises it", "withdrawn", withdrawRoute],
  ["learning is disabled", "learning-off", setZoneOptions(1, { "ic-route-learn": "false" })],
  [
    "no transit port leads to its next hop",
    "no-transit-port",
    (fixture) => setNetworks("lr1-ts1", ["169.254.200.1/24"])(withdrawRoute(fixture)),
  ],
  ["the rules still learn it", null, noChange],
])("a learned route that is removed while %s has the reason %s", (_, reason, mutate) => {
  const after = forgetRoutes(new DeploymentFixture());
  mutate(after);
  expect(listReasons("learned route", new DeploymentFixture(), after)).toEqual([reason]);
});

test("an added route has no reason", () => {
  const after = withdrawRoute(new DeploymentFixture());
  expect(listReasons("learned route", forgetRoutes(new DeploymentFixture()), after)).toEqual([null]);
});
