// Tests how `route explain` treats src-ip routes and static routes that cross a transit switch.

import { expect, test } from "vitest";
import {
  collectStoredPrefixes,
  explainRoute,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "#analysis/explain/index";
import { needInterconnection, readDeployment } from "#deployment/reader/index";
import { filterDeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

/** Explains a prefix for az1, using only the rows that the command reads. */
async function explain({ dumps }: DeploymentFixture, text: string) {
  const stored = collectStoredPrefixes(filterDeploymentDumps(dumps, PREFIX_TABLES));
  const routePrefixes = selectRelatedPrefixes(stored, text);
  const deployment = await readDeployment({ dumps }, { ...needInterconnection(), routePrefixes });
  return explainRoute(
    deployment,
    { text, from: null, to: { zone: "az1", router: null } },
    stored.destinations,
  );
}

/** Builds two zones that exchange no routes. Zone az1 has one static route. */
function buildStaticZones(prefix: string, nexthop: string): DeploymentFixture {
  const fixture = new DeploymentFixture().drop("ic.sb", "Route");
  for (const n of [1, 2] as const)
    fixture
      .set(`az${n}.nb`, "NB_Global", `az${n}`, { options: { "ic-route-adv": "no", "ic-route-learn": "no" } })
      .drop(`az${n}.nb`, "Logical_Router_Static_Route")
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: n === 1 ? ["own"] : [] });
  return fixture.add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: prefix, nexthop });
}

test.each([
  ["10.0.2.0/24", "169.254.100.2", "static"],
  ["0.0.0.0/0", "169.254.100.2", "static"],
  ["10.0.3.0/24", "169.254.100.2", "rejected"],
  ["10.0.2.0/24", "169.254.100.9", "rejected"],
  ["10.0.2.0/24", "10.0.1.9", "rejected"],
])("a static route to %s via %s gives az2's network the verdict %s", async (prefix, nexthop, verdict) => {
  expect((await explain(buildStaticZones(prefix, nexthop), "10.0.2.0/24")).verdict).toBe(verdict);
});

test.each([
  ["10.0.9.0/24", 1],
  ["10.0.8.0/23", 0],
])("for 10.0.9.0/24, which no zone contains, a static route to %s gives %i paths", async (prefix, count) => {
  const { staticPaths = [] } = await explain(buildStaticZones(prefix, "169.254.100.2"), "10.0.9.0/24");
  expect(staticPaths).toHaveLength(count);
});

test("lists a policy that diverts traffic from a static route", async () => {
  const fixture = buildStaticZones("10.0.2.0/24", "169.254.100.2")
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "p", priority: 9, match: "ip4", action: "drop" })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["p"] });
  expect((await explain(fixture, "10.0.2.0/24")).staticPaths).toMatchObject([
    { overrides: [{ kind: "policy" }] },
  ]);
});

test("a src-ip route is an override in its own zone and is not a destination for other zones", async () => {
  const fixture = new DeploymentFixture();
  for (const n of [1, 2] as const)
    fixture
      .add(`az${n}.nb`, "Logical_Router_Static_Route", {
        _uuid: "pod",
        ip_prefix: `10.0.${n}.13`,
        nexthop: `10.0.${n}.9`,
        policy: "src-ip",
      })
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: [`10.0.${3 - n}.1/24`, "pod"] });
  expect(await explain(fixture, "10.0.2.13")).toMatchObject({
    prefix: "10.0.2.0/24",
    routers: [{ overrides: [{ kind: "source-route", row: { name: "10.0.1.13" } }] }],
  });
});
