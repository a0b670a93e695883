import { expect, test } from "vitest";
import { formatPlan } from "#commands/icctl/change/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { EditPlan } from "#operations/pipeline/index";
import { applyChange } from "#operations/pipeline/index";
import { addRouter, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createBareDeployment = useRuleDeployments();

/** Returns the lines of the objects. */
function summarize({ plan }: { readonly plan: EditPlan }): string[] {
  const [changes = ""] = formatPlan(plan, PLAIN_PALETTE, {}).split(/^Plan: /m);
  return changes.split("\n").flatMap((line) => (line.startsWith("  ") ? line.trim() : []));
}

async function createDeployment(...routers: string[]) {
  const deployment = await createBareDeployment(...routers.map((name) => addRouter("az1", name)));
  const apply = async (manifest: Manifest | Manifest[], more: ApplyManifestOptions = {}) =>
    summarize(
      await deployment.run((session, options) =>
        applyManifest(session, manifest, { ...options, prune: true, ...more }),
      ),
    );
  const edit = async (...edits: DatabaseEdit[]) =>
    summarize(await deployment.run((session, options) => applyChange(session, () => ({ edits }), options)));
  return { deployment, apply, edit };
}

const editNb = (fill: DatabaseEdit<"nb">["fill"]): DatabaseEdit => ({ database: "nb", zone: "az1", fill });

const tenant = (name: string, port: AttachmentManifest, more: object = {}): Manifest => ({
  version: 1,
  name,
  transit_switches: { [name]: { other_config: { subnet: "100.64.0.0/24" }, ...more } },
  zones: { az1: { routers: { [name]: { transit_switches: { [name]: port } } } } },
});

test("a tenant has one line for each object, from its creation to its removal", async () => {
  const { apply } = await createDeployment("red");
  const assertions = [{ from: "az1/red", to: "az1/lr1", expect: "unreachable" }];
  const options = { "ic-route-filter-learn": "10.0.0.0/8", api_password: "first" };
  expect(
    await apply(tenant("red", { options, gateway_chassis: { gw1: 20 } }, { assertions })),
  ).toMatchInlineSnapshot(`
    [
      "+ transit switch red: subnet 100.64.0.0/24; owner red",
      "+ assertion "az1/red must not reach az1/lr1" on red: owner red",
      "+ port lrp-red-red of red on red: address 100.64.0.1/24; gateways gw1:20; options:api_password <redacted>; ic-route-filter-learn 10.0.0.0/8; owner red",
    ]
  `);
  const changed = {
    networks: ["100.64.0.9/24"],
    options: { "ic-route-deny-adv": "10.9.0.0/16", api_password: "second" },
    gateway_chassis: { gw1: 5 },
  };
  expect(await apply(tenant("red", changed, { shared: true }))).toMatchInlineSnapshot(`
    [
      "~ transit switch red: shared (none) → true",
      "- assertion "az1/red must not reach az1/lr1" on red: owner red",
      "~ port lrp-red-red of red on red: address 100.64.0.1/24 → 100.64.0.9/24; gateways gw1:20 → gw1:5; options:api_password <redacted> → <redacted>; ic-route-deny-adv (none) → 10.9.0.0/16; ic-route-filter-learn 10.0.0.0/8 → (none)",
    ]
  `);
  expect(await apply({ version: 1, name: "red" })).toMatchInlineSnapshot(`
    [
      "- port lrp-red-red of red on red: address 100.64.0.9/24; gateways gw1:5; options:api_password <redacted>; ic-route-deny-adv 10.9.0.0/16; mac 0a:00:64:40:00:01; owner red",
      "- transit switch red: subnet 100.64.0.0/24; shared true; owner red",
    ]
  `);
});

test("an adoption shows the new owners", async () => {
  const { deployment, apply } = await createDeployment();
  expect(
    await apply({ ...exportManifest(deployment.state), name: "all" }, { adopt: true }),
  ).toMatchInlineSnapshot(`
    [
      "~ transit switch ts1: owner (none) → all",
      "~ port lr1-ts1 of lr1 on ts1: owner (none) → all",
      "~ port lr2-ts1 of lr2 on ts1: owner (none) → all",
    ]
  `);
});

test("a rename shows only the new owner of each object", async () => {
  const { apply } = await createDeployment("red");
  const assertions = [{ from: "az1/red", to: "az1/lr1", expect: "unreachable" }];
  const manifest = tenant("red", { options: { "ic-route-tag": "red" } }, { assertions });
  await apply(manifest);
  expect(await apply({ ...manifest, name: "auth", renamed_from: "red" })).toEqual([
    "~ transit switch red: owner red → auth",
    '~ assertion "az1/red must not reach az1/lr1" on red: owner red → auth',
    "~ port lrp-red-red of red on red: owner red → auth",
  ]);
});

test("a key that only gets another owner is shown", async () => {
  const { apply } = await createDeployment();
  const zones = { az1: { options: { "ic-route-denylist": "10.9.0.0/16" } } };
  await apply({ version: 1, name: "old", zones });
  expect(
    await apply([
      { version: 1, name: "old" },
      { version: 1, name: "new", zones },
    ]),
  ).toEqual(["~ zone az1: owner of ic-route-denylist old → new"]);
});

test("a group shows its drained and its configured priorities", async () => {
  const { apply, edit } = await createDeployment("red");
  const withGroup = (gw1: number): Manifest => {
    const manifest = tenant("red", { ha_chassis_group: "edge" });
    return {
      ...manifest,
      zones: { az1: { ...manifest.zones?.["az1"], ha_chassis_groups: { edge: { gw1 } } } },
    };
  };
  expect(await apply(withGroup(20))).toContain("+ HA chassis group edge: gateways gw1:20; owner red");
  expect(await edit(editNb((txn) => setGatewayDrained(txn, "gw1", true)))).toMatchInlineSnapshot(`
    [
      "~ zone az1: ovn-ic-drained-gateway-gw1 (none) → true",
      "~ HA chassis group edge: gateways gw1:20 → gw1:0 (configured 20)",
    ]
  `);
  expect(await apply(withGroup(30))).toEqual([
    "~ HA chassis group edge: gateways gw1:0 (configured 20) → gw1:0 (configured 30)",
  ]);
});

test("other tables, columns and keys are shown as they are", async () => {
  const { apply, edit } = await createDeployment("red");
  await apply(tenant("red", { gateway_chassis: { gw1: 20 } }));
  const inZone = editNb((txn) => {
    for (const { _uuid } of [...txn.find("Logical_Router", "name", "red")]) {
      const route = txn.insert("Logical_Router_Static_Route", {
        ip_prefix: "10.9.0.0/16",
        nexthop: "100.64.0.7",
      });
      txn.mutate("Logical_Router", _uuid, "static_routes", "insert", [route]);
    }
    for (const { _uuid } of txn.find("Gateway_Chassis", "name", "lrp-red-red-gw1"))
      txn.setKey("Gateway_Chassis", _uuid, "external_ids", "color", "blue");
    for (const { _uuid } of txn.find("Logical_Switch_Port", "name", "lsp-red-az1-red"))
      txn.update("Logical_Switch_Port", _uuid, { enabled: false });
  });
  const inIcNb: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => {
      for (const { _uuid } of txn.find("Transit_Switch", "name", "red")) {
        txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-address:100.64.0.7/24", "az2/red");
        txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-assertions-red", "[1]");
      }
    },
  };
  expect(await edit(inIcNb, inZone)).toMatchInlineSnapshot(`
    [
      "~ transit switch red: external_ids:ovn-ic-address:100.64.0.7/24 (none) → az2/red; external_ids:ovn-ic-assertions-red (none) → [1]",
      "~ router red: static_routes +10.9.0.0/16 via 100.64.0.7",
      "~ port lrp-red-red of red on red: gateway gw1 external_ids:color (none) → blue; switch port enabled (none) → false",
      "+ Logical_Router_Static_Route 10.9.0.0/16 via 100.64.0.7: ip_prefix 10.9.0.0/16; nexthop 100.64.0.7",
    ]
  `);
});

test("a large plan counts similar objects, but shows every removed filter in full", async () => {
  const names = Array.from({ length: 24 }, (_, i) => `t${i}`);
  const filter = Array.from({ length: 100 }, (_, i) => `10.${i}.0.0/16`).join();
  const { apply } = await createDeployment(...names);
  const added = await apply(
    names.map((name) => tenant(name, { options: { "ic-route-filter-learn": filter } })),
  );
  expect(added).toContain("+ 16 more ports");
  const removed = await apply(names.map((name) => ({ version: 1, name })));
  expect(removed).toContain("- 16 more transit switches");
  expect(removed.filter((line) => line.includes(`ic-route-filter-learn ${filter};`))).toHaveLength(
    names.length,
  );
});
