import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { isOwnershipKey } from "#core/model/tables/ownership-keys";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import { exportManifests } from "#operations/manifest/export-manifests";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import { toAnyTransaction } from "#operations/manifest/ownership";
import { addRouter, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createBareDeployment = useRuleDeployments();

const tagged = (tag: string) => ({
  options: { "ic-route-tag": tag, "ic-route-learn-tag-rules": `allow:${tag}` },
});

/** A private switch, a hub, a switch with tags, an unused switch, and groups of one and of two tenants. */
const WHOLE: Manifest = {
  version: 1,
  options: { color: "no" },
  transit_switches: { "a/b": null, hub: { shared: true }, tags: null, unused: null },
  zones: {
    az1: {
      options: { "ic-route-denylist": "10.9.0.0/16" },
      ha_chassis_groups: { common: { gw1: 10 }, own: { gw1: 10 } },
      routers: {
        red: {
          options: { "ic-route-filter-adv": "10.0.0.0/8" },
          transit_switches: { "a/b": { ha_chassis_group: "own" }, hub: { ha_chassis_group: "common" } },
        },
        blue: { transit_switches: { hub: { ha_chassis_group: "common" } } },
        gold: { transit_switches: { tags: tagged("t1") } },
        teal: { transit_switches: { tags: tagged("t2") } },
      },
    },
  },
};

function removeOwners(database: "nb" | "icNb", ...tables: string[]): DatabaseEdit {
  const fill = (txn: ReturnType<typeof toAnyTransaction>) => {
    for (const table of tables)
      for (const { _uuid, external_ids: ids } of [...txn.rows(table)])
        for (const key of ids instanceof Map ? ids.keys() : [])
          if (isOwnershipKey(key)) txn.removeKey(table, _uuid, "external_ids", key);
  };
  return database === "nb"
    ? { database, zone: "az1", fill: (txn) => fill(toAnyTransaction(txn)) }
    : { database, zone: null, fill: (txn) => fill(toAnyTransaction(txn)) };
}

async function createDeployment() {
  const deployment = await createBareDeployment(
    ...["red", "blue", "gold", "teal"].map((name) => addRouter("az1", name)),
  );
  const apply = (manifests: Manifest[], more: ApplyManifestOptions = {}) =>
    deployment.run((session, options) =>
      applyManifest(session, manifests, { ...options, allow: ["join-domains"], ...more }),
    );
  /** Exports and adopts the deployment, checks that only owners change, and returns the manifests. */
  const adopt = async () => {
    const [before, manifests] = [exportManifest(deployment.state), exportManifests(deployment.state)];
    const directory = { prune: true, reportOtherOwners: true, allow: [] };
    expect(await apply(manifests, { ...directory, adopt: true })).toMatchObject({
      errors: [],
      plan: { impact: [], paths: [], domainJoins: [] },
    });
    expect(exportManifest(deployment.state)).toEqual(before);
    expect(await apply(manifests, directory)).toMatchObject({
      targets: [],
      warnings: [],
      result: { drift: [] },
    });
    expect(exportManifests(deployment.state)).toEqual(manifests);
    return manifests;
  };
  return { deployment, apply, adopt };
}

/** Lists the options, transit switches, groups and routers of each manifest. */
function summarize(manifests: readonly Manifest[]) {
  const entries = manifests.map(({ name, options, transit_switches, zones = {} }) => [
    name,
    [
      ...Object.keys({ ...options, ...transit_switches }),
      ...Object.entries(zones).flatMap(([zone, spec]) => [
        ...(spec?.options ? [`${zone} options`] : []),
        ...Object.keys({ ...spec?.ha_chassis_groups, ...spec?.routers }).map((key) => `${zone}/${key}`),
      ]),
    ].join(", "),
  ]);
  return Object.fromEntries(entries);
}

test("each tenant and hub without an owner gets a manifest, and the shared settings get one", async () => {
  const { deployment, apply, adopt } = await createDeployment();
  await apply([WHOLE]);
  await deployment.edit(
    removeOwners("icNb", "IC_NB_Global", "Transit_Switch"),
    removeOwners(
      "nb",
      "NB_Global",
      "Logical_Router",
      "Logical_Router_Port",
      "Logical_Switch_Port",
      "HA_Chassis_Group",
    ),
  );
  expect(summarize(await adopt())).toMatchInlineSnapshot(`
    {
      "a_b-c14cddc0": "a/b, az1/own, az1/red",
      "blue": "az1/blue",
      "global": "color, az1 options, az1/common, az2 options",
      "hub": "hub",
      "t1": "az1/gold",
      "t2": "az1/teal",
      "tags": "tags",
      "ts1": "ts1, az1/lr1, az2/lr2",
      "unused": "unused",
    }
  `);
});

test("an owner of several tenants keeps them", async () => {
  const { apply, adopt } = await createDeployment();
  await apply([WHOLE]);
  expect((await adopt()).map(({ name }) => name)).toEqual(["default", "global", "ts1"]);
});

test("owners keep their names, keys, removed keys, assertions and unused groups", async () => {
  const { apply, adopt } = await createDeployment();
  const assertions = [{ from: "az1/red", to: "az1/lr1", expect: "unreachable" }] as const;
  const red: Manifest = {
    version: 1,
    // The unowned tenant on the switch ts1 needs another name.
    name: "ts1",
    transit_switches: { hub: { assertions } },
    zones: {
      az1: {
        ha_chassis_groups: { spare: { gw1: 1 } },
        routers: { red: { options: { mac_binding_age_threshold: "60" }, transit_switches: { hub: null } } },
      },
    },
  };
  await apply([
    red,
    { version: 1, name: "core", transit_switches: { hub: { shared: true } } },
    { version: 1, name: "base", zones: { az2: { options: { "ic-route-learn": null } } } },
  ]);
  const manifests = await adopt();
  expect(summarize(manifests)).toMatchInlineSnapshot(`
    {
      "base": "az1 options, az2 options",
      "core": "hub",
      "ts1": "hub, az1/spare, az1/red",
      "ts1-fdef26b9": "ts1, az1/lr1, az2/lr2",
    }
  `);
  expect(manifests.find(({ name }) => name === "ts1")).toMatchObject({
    transit_switches: red.transit_switches,
  });
  expect(manifests[0]?.zones?.["az2"]?.options).toHaveProperty(["ic-route-learn"], null);
});

test("refuses a deployment with an unreadable zone", async () => {
  const { deployment } = await createDeployment();
  deployment.unreachable = ["az2.nb"];
  const state = await (await deployment.openSession()).read();
  expect(() => exportManifests(state)).toThrow(expect.objectContaining({ code: "unreachable" }));
});
