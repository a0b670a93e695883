import { expect, test } from "vitest";
import type { Manifest } from "#operations/manifest/index";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { createMemoryDeployment, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { apply, attach, DELETE, onboard, RED } from "./offboarding-fixtures.ts";

const createDeployment = RUNS_ALL_COMBINATIONS ? usePlannedDeployments() : createMemoryDeployment;

test.each<[string, Manifest]>([
  [
    "a copy for another tenant",
    { ...RED, transit_switches: { ts3: null }, zones: { az1: attach("red", "ts3") } },
  ],
  ["a copy that shares only the switch", { ...RED, zones: { az1: attach("lr1", "ts2") } }],
  ["a file with another name", { ...RED, name: "blue" }],
  ["a file that was never adopted", { version: 1, name: "blue", zones: { az1: attach("lr1", "ts1") } }],
])("the deletion of %s fails, even if it is forced", async (_, manifest) => {
  await expect(apply(await onboard(createDeployment), manifest, DELETE)).rejects.toMatchObject({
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
  const deployment = await onboard(createDeployment);
  const manifest = { ...RED, zones: { ...RED.zones, az1: attach("lr1", "ts1") } };
  expect((await apply(deployment, manifest, DELETE)).warnings).toEqual([expect.stringContaining("ts1-az1")]);
  expect(deployment.getAttachment("az1", "lr1", "ts1")).toBeDefined();
});
