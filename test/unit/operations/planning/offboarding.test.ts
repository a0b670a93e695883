import { expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/index";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = useRuleDeployments();

const attach = (router: string, transit: string) => ({
  routers: { [router]: { transit_switches: { [transit]: null } } },
});
const RED: Manifest = {
  version: 1,
  name: "red",
  transit_switches: { ts2: null },
  zones: { az1: attach("red", "ts2"), az2: attach("red", "ts2") },
};
const DELETE = { delete: true };

const apply = (deployment: PlannedDeployment, manifest: Manifest, more: ApplyManifestOptions = {}) =>
  deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...more }));

/** Creates a deployment, and applies `RED`. */
const onboard = cacheDeployments(async () => {
  const deployment = await createDeployment(addRouter("az1", "red"), addRouter("az2", "red"));
  await apply(deployment, RED);
  return deployment;
});

test.each<[string, Manifest]>([
  [
    "a copy for another tenant",
    { ...RED, transit_switches: { ts3: null }, zones: { az1: attach("red", "ts3") } },
  ],
  ["a copy that shares only the switch", { ...RED, zones: { az1: attach("lr1", "ts2") } }],
  ["a file with another name", { ...RED, name: "blue" }],
  ["a file that was never adopted", { version: 1, name: "blue", zones: { az1: attach("lr1", "ts1") } }],
])("the deletion of %s fails, even if it is forced", async (_, manifest) => {
  await expect(apply(await onboard(), manifest, DELETE)).rejects.toMatchObject({
    code: "failed-precondition",
  });
});

test("a manifest without ports is deleted only if it lists one of its switches", async () => {
  const deployment = await createDeployment();
  const hub: Manifest = { version: 1, name: "hub", transit_switches: { hub: null } };
  await apply(deployment, hub);
  await expect(apply(deployment, { ...hub, transit_switches: { ts1: null } }, DELETE)).rejects.toMatchObject({
    code: "failed-precondition",
  });
  await apply(deployment, hub, DELETE);
  expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
});

test("a manifest whose ports are in IC-NB is deleted only if it lists one of them", async () => {
  const deployment = await createDeployment();
  const declare = (port: string): Manifest => ({
    version: 1,
    name: "vms",
    transit_switches: { ts2: { ports: { [port]: { chassis: "gw1" } } } },
  });
  await apply(deployment, declare("vm1"));
  await expect(apply(deployment, declare("vm2"), DELETE)).rejects.toMatchObject({
    code: "failed-precondition",
  });
  await apply(deployment, declare("vm1"), DELETE);
  expect(deployment.listNames(null, "Transit_Switch_Port")).toEqual([]);
});

test("a listed port without an owner stays, with a warning", async () => {
  const deployment = await onboard();
  const manifest = { ...RED, zones: { ...RED.zones, az1: attach("lr1", "ts1") } };
  expect((await apply(deployment, manifest, DELETE)).warnings).toEqual([expect.stringContaining("ts1-az1")]);
  expect(deployment.getAttachment("az1", "lr1", "ts1")).toBeDefined();
});

test.each<[string, Manifest]>([
  ["the applied file", RED],
  ["a file that lists only some of the ports", { ...RED, zones: { az2: attach("red", "ts2") } }],
  ["an empty manifest", { version: 1, name: "red" }],
])(
  "the deletion of %s has the plan of an empty manifest, and a second run only warns",
  async (_, manifest) => {
    const deployment = await onboard();
    const { state } = deployment;
    const { digest } = (await apply(deployment, { version: 1, name: "red" }, { prune: true })).plan;
    deployment.state = state;
    expect(await apply(deployment, manifest, DELETE)).toMatchObject({
      plan: { digest },
      errors: [],
      warnings: [],
    });
    expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
    expect(await apply(deployment, manifest, DELETE)).toMatchObject({
      targets: [],
      warnings: [expect.stringContaining('"red"')],
    });
  },
);

test("an unreadable zone of the file must be excluded, and a later run completes the deletion", async () => {
  const deployment = await onboard();
  deployment.unreachable = ["az2.nb"];
  await expect(apply(deployment, RED, DELETE)).rejects.toMatchObject({ code: "unreachable" });
  expect((await apply(deployment, RED, { ...DELETE, zones: ["az1"] })).targets).toEqual(["icNb", "az1.nb"]);
  deployment.unreachable = [];
  expect((await apply(deployment, RED, DELETE)).errors).toEqual([]);
  expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
});

test("an assertion about a tenant with its own switch is satisfied, and becomes obsolete with the deletion", async () => {
  const deployment = await onboard();
  const assertions = [{ from: "az1/lr1", to: "az2/red", expect: "unreachable" }] as const;
  await apply(deployment, { version: 1, name: "audit", transit_switches: { ts1: { assertions } } });
  expect(evaluateAssertions(deployment.state)).toMatchObject([{ state: "satisfied" }]);
  const { plan, errors } = await apply(deployment, RED, DELETE);
  expect(errors).toEqual([]);
  expect(plan.warnings).toContainEqual(expect.objectContaining({ code: "IC0661" }));
  expect(evaluateAssertions(deployment.state)).toMatchObject([{ state: "obsolete" }]);
});
