/** Applying A, then B, and then A again must restore the rows of A. Deleting the manifest must restore the first rows. */
import { expect, test } from "vitest";
import { isReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { OWNERSHIP_RECORD_PREFIX } from "#core/model/tables/ownership-keys";
import { CHOSEN_GATEWAYS_KEY, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { AnyRowSource } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, listDesiredAttachments } from "#operations/manifest/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter, addTransitSwitch, useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { createRandom, SEED } from "#test/harness/random";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { addChassis, assign } from "#test/unit/deployment/gateway-mutations";
import { generateManifestPair } from "./random-manifests.ts";

const createDeployment = useRuleDeployments();

const ROUNDS = RUNS_ALL_COMBINATIONS ? 150 : 6;

/** Adds objects that the manifests list but do not own. */
const addExistingObjects: FixtureMutation = (fixture) => {
  fixture
    .add("az2.nb", "Gateway_Chassis", { name: "gw2", chassis_name: "gw2", priority: 6 })
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { gateway_chassis: ["gw2"] })
    .add("az1.nb", "HA_Chassis", { _uuid: "member", chassis_name: "gw3", priority: 4 })
    .add("az1.nb", "HA_Chassis_Group", { name: "existing", ha_chassis: ["member"] })
    .add("ic.nb", "Transit_Switch_Port", { name: "p1", chassis: "gw1", external_ids: { team: "old" } });
  addTransitSwitch("ts3", { ports: ["p1"], other_config: { note: "old" } })(fixture);
};

const IC_TABLES = [
  "IC_NB_Global",
  "Transit_Switch",
  "Transit_Switch_Port",
  "Transit_Router",
  "Transit_Router_Port",
];
const NB_TABLES = [
  "NB_Global",
  "Logical_Router",
  "Logical_Router_Port",
  "Logical_Switch",
  "Logical_Switch_Port",
  "HA_Chassis_Group",
];
/** The addresses, the routes that follow from them, and the values that differ for a row that is inserted again. */
const IGNORED_COLUMNS = ["networks", "mac", "addresses", "static_routes", "_uuid", "_version"];

type Rows = Record<string, Record<string, unknown>>;

/** Describes the rows without UUIDs, by `DATABASE TABLE NAME`. */
function describeRows({ state }: PlannedDeployment, isIgnoredKey: (key: string) => boolean): Rows {
  const describe = (label: string, source: AnyRowSource, tables: readonly string[]) => {
    const references = new Map<unknown, string>();
    for (const table of tables)
      for (const row of getTable(source, table)) references.set(row._uuid, String(row["name"]));
    for (const table of tables === NB_TABLES ? ["Gateway_Chassis", "HA_Chassis"] : [])
      for (const { _uuid, chassis_name, priority, external_ids } of getTable(source, table))
        references.set(_uuid, JSON.stringify([chassis_name, priority, describeValue(external_ids)]));
    function describeValue(value: unknown): unknown {
      if (Array.isArray(value)) return value.map(describeValue).sort();
      if (!(value instanceof Map)) return references.get(value) ?? value;
      const isKept = (key: string) =>
        !isIgnoredKey(key) && !isReservationKey(key) && key !== TUNNEL_KEY_OPTION.name;
      return Object.fromEntries(
        [...value]
          .filter(([key]) => isKept(key))
          .sort()
          .map(([key, text]) => [key, text.replace(UUID, "UUID")]),
      );
    }
    return tables.flatMap((table) =>
      [...getTable(source, table)].map((row) => {
        const columns = Object.entries(row).filter(([column]) => !IGNORED_COLUMNS.includes(column));
        const described = columns.map(([column, value]) => [column, describeValue(value)]);
        return [`${label} ${table} ${row["name"]}`, Object.fromEntries(described)];
      }),
    );
  };
  return Object.fromEntries([
    ...describe("ic", state.rows.icNb, IC_TABLES),
    ...state.rows.zones.flatMap(({ nb }, i) => describe(`az${i + 1}`, nb, NB_TABLES)),
  ]);
}

const UUID = /[0-9a-f]{8}-[0-9a-f-]{27}/g;

/** ovn-northd deletes the binding of a pruned IC-NB port, but a simulation leaves it, where it would block the name. */
function listStaleBindings(deployment: PlannedDeployment): DatabaseEdit<"sb">[] {
  const declared = ["Transit_Switch_Port", "Transit_Router_Port"].flatMap((table) =>
    deployment.listNames(null, table),
  );
  const pruned = ["p2", "p3"].filter((name) => !declared.includes(name));
  return ["az1", "az2"].map((zone) => ({
    database: "sb",
    zone,
    fill: (txn) => {
      for (const { _uuid, logical_port } of [...txn.rows("Port_Binding")])
        if (pruned.includes(logical_port)) txn.delete("Port_Binding", _uuid);
    },
  }));
}

/** Lists the rows of the ports in az1 for which a manifest lists no gateways. az2 has only one gateway. */
function listDefaultPorts({ zones }: Manifest): string[] {
  return listDesiredAttachments(new Map([["red", zones?.["az1"] ?? {}]]))
    .filter(({ spec }) => (spec.gateway_chassis ?? spec.ha_chassis_group) === undefined)
    .map(({ router, transitSwitch }) => `az1 Logical_Router_Port lrp-${router}-${transitSwitch}`);
}

test("a revert restores the rows, apart from addresses and the default gateways of recreated ports", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const random = createRandom(SEED);
  for (let round = 0; round < ROUNDS; round++) {
    const deployment = await createDeployment(
      ...["gw3", "gw4"].map((name) => addChassis(name, "registered")),
      ...(["az1", "az2"] as const).flatMap((zone) => [addRouter(zone, "red"), addRouter(zone, "blue")]),
      assign("gw1", "gw3"),
      addExistingObjects,
    );
    const setDrained = (isDrained: boolean) =>
      deployment.edit({
        database: "nb",
        zone: "az1",
        fill: (txn) => setGatewayDrained(txn, "gw3", isDrained),
      });
    const [a, b] = generateManifestPair(random, round % 2 === 0 ? 0.6 : 0.25);
    const context = `round ${round}\nA: ${JSON.stringify(a)}\nB: ${JSON.stringify(b)}`;
    const apply = (manifest: Manifest) =>
      deployment.run((session, options) =>
        applyManifest(session, manifest, { ...options, prune: true, allow: ["join-domains"] }),
      );
    // The records hold the history. The deletion below shows that they are right.
    const isRecord = (key: string) =>
      key.startsWith(OWNERSHIP_RECORD_PREFIX) || key === CHOSEN_GATEWAYS_KEY.name;

    const initial = describeRows(deployment, () => false);
    await apply(a);
    const expected = describeRows(deployment, isRecord);
    // The group that a port has left stays drained until the undrain, so the rows are compared after it.
    const hasDrain = round % 3 === 2;
    if (hasDrain) await setDrained(true);
    await apply(b);
    await deployment.edit(...listStaleBindings(deployment));
    const between = describeRows(deployment, isRecord);
    await apply(a);
    if (hasDrain) await setDrained(false);
    const actual = describeRows(deployment, isRecord);
    for (const port of listDefaultPorts(a).filter((name) => !(name in between)))
      for (const rows of [expected, actual]) delete rows[port]?.["gateway_chassis"];
    expect(actual, context).toEqual(expected);
    expect((await apply(a)).targets, context).toEqual([]);
    await apply({ version: 1, name: "red" });
    expect(
      describeRows(deployment, () => false),
      context,
    ).toEqual(initial);
  }
});
