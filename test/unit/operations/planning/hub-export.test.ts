import { expect, test } from "vitest";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import { addRouter, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createBareDeployment = useRuleDeployments();

const attach = (router: string, ...switches: string[]) => ({
  routers: { [router]: { transit_switches: Object.fromEntries(switches.map((name) => [name, null])) } },
});
const HUB: Manifest = { version: 1, name: "hub", transit_switches: { hub: { shared: true } } };
const BLUE: Manifest = { version: 1, name: "blue", zones: { az1: attach("blue", "hub") } };
const ON_HUB = { az1: attach("red", "hub"), az2: attach("red", "hub") };

async function createDeployment(...manifests: Manifest[]) {
  const deployment = await createBareDeployment(
    addRouter("az1", "red"),
    // The fixture derives a UUID from the name, which would be equal in both zones.
    addRouter("az2", "red", { _uuid: "red2" }),
    addRouter("az1", "blue"),
  );
  const apply = (applied: Manifest[], more: ApplyManifestOptions = {}) =>
    deployment.run((session, options) => applyManifest(session, applied, { ...options, ...more }));
  await apply(manifests);
  return { apply, exportTenant: (selector: DomainSelector) => exportManifest(deployment.state, selector) };
}

function summarize({ name, transit_switches = {}, zones = {} }: Manifest) {
  const routers = Object.entries(zones).flatMap(([zone, spec]) =>
    Object.keys(spec?.routers ?? {}).map((router) => `${zone}/${router}`),
  );
  return { name, switches: Object.keys(transit_switches), routers };
}

test("a tenant's export has the routers of its owner and its own assertions, and replaces its manifest", async () => {
  const assertions = [{ from: "az1/red", to: "az1/blue", expect: "unreachable" }] as const;
  const others = [{ from: "az1/blue", to: "az1/red", expect: "unreachable" }] as const;
  const { apply, exportTenant } = await createDeployment(
    HUB,
    { ...BLUE, transit_switches: { hub: { assertions: others } } },
    { version: 1, name: "tenant", transit_switches: { hub: { assertions } }, zones: ON_HUB },
  );
  const tenant = exportTenant({ routers: ["az1/red"] });
  expect(summarize(tenant)).toMatchObject({ name: "tenant", routers: ["az1/red", "az2/red"] });
  expect(tenant.transit_switches).toEqual({ hub: { assertions } });
  expect(await apply([tenant], { adopt: true, prune: true })).toMatchObject({ targets: [], warnings: [] });
});

test("a tenant's private switch is exported without the hub, and the hub with all tenants", async () => {
  const zones = { az1: attach("red", "hub", "own"), az2: attach("red", "own") };
  const { exportTenant } = await createDeployment(HUB, BLUE, {
    version: 1,
    name: "red",
    transit_switches: { own: null },
    zones,
  });
  for (const selector of [{ routers: ["az2/red"] }, { switches: ["own"] }])
    expect(summarize(exportTenant(selector))).toEqual({
      name: "red",
      switches: ["own"],
      routers: ["az1/red", "az2/red"],
    });
  expect(summarize(exportTenant({ switches: ["hub"] }))).toMatchObject({
    switches: ["hub", "own"],
    routers: ["az1/blue", "az1/red", "az2/red"],
  });
});

test("the routers of the hub's own manifest are not one tenant, and do not take its name", async () => {
  const { exportTenant } = await createDeployment({ ...HUB, zones: ON_HUB });
  expect(summarize(exportTenant({ routers: ["az1/red"] }))).toEqual({
    name: "red",
    switches: [],
    routers: ["az1/red"],
  });
});

test("the routers that manifests without a name have attached to a hub are not one tenant", async () => {
  const { exportTenant } = await createDeployment(HUB, {
    version: 1,
    zones: { az1: attach("blue", "hub"), az2: attach("red", "hub") },
  });
  expect(summarize(exportTenant({ routers: ["az1/blue"] })).routers).toEqual(["az1/blue"]);
});
