import { expect, test } from "vitest";
import { getInitialPortKey } from "#core/sync/plan/index";
import { copyDatabase } from "#core/sync/simulation/index";
import type { AttachmentSpec } from "#operations/attach/attach";
import { ensureAttachment, findAttachment } from "#operations/attach/attach";
import { findRouterAggregateWarnings } from "#operations/attach/attach-checks";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const connect = (routerPort: string) => ({
  name: `to-${routerPort}`,
  options: { "router-port": routerPort },
});

/** ts1 has more ports than the router `small`, and no more than the router `large`. */
const { databases } = new MemoryZone({
  nb: {
    NB_Global: [{ name: "az1" }],
    HA_Chassis_Group: [{ name: "group1" }],
    Logical_Router_Port: [
      { name: "small-ts1", ha_chassis_group: "group1" },
      ...["small-ls1", "large-ts1", "large-a", "large-b"].map((name) => ({ name })),
    ],
    Logical_Router: [
      { name: "small", ports: ["small-ts1", "small-ls1"] },
      { name: "large", ports: ["large-ts1", "large-a", "large-b"] },
      { name: "new" },
    ],
    Logical_Switch_Port: [...["small-ts1", "small-ls1", "large-ts1"].map(connect), { name: "remote" }],
    Logical_Switch: [
      {
        name: "ts1",
        ports: ["to-small-ts1", "to-large-ts1", "remote"],
        other_config: { "interconn-ts": "ts1" },
      },
      { name: "ls1", ports: ["to-small-ls1"] },
    ],
  },
});

const SPEC: AttachmentSpec = {
  router: "new",
  transitSwitch: "ts1",
  routerPort: "new-ts1",
  switchPort: "to-new-ts1",
  networks: ["169.254.100.1/24"],
  mac: null,
  gateways: null,
  suggested: [],
  options: new Map(),
  routes: true,
};

async function attach(spec: Partial<AttachmentSpec>) {
  const nb = copyDatabase("nb", databases.nb);
  await applyEdit({ fill: (txn) => void ensureAttachment(txn, { ...SPEC, ...spec }) }, nb);
  return nb;
}

test.each(["small", "large"])("the attachment of the %s router has only its port on the switch", (router) => {
  const { ports } = findAttachment(copyDatabase("nb", databases.nb).transaction(), router, "ts1");
  expect(ports.map((pair) => [pair.router.name, pair.switch.name])).toEqual([
    [`${router}-ts1`, `to-${router}-ts1`],
  ]);
});

test.each<[Partial<AttachmentSpec>, string]>([
  [{ router: "unknown" }, "router unknown not found"],
  [{ transitSwitch: "ls1" }, "transit switch ls1 not found in the zone's NB"],
  [{ networks: null }, "an address is required: new has no port on ts1 yet"],
  [{ networks: [] }, "an address is required: new has no port on ts1 yet"],
  [{ routerPort: "large-a" }, "router port large-a already exists but is not on ts1"],
  [
    { router: "small", routerPort: "small-ls1", isNamed: true },
    "router port small-ls1 already exists but is not on ts1",
  ],
])("an attachment with %j is rejected: %s", async (spec, message) => {
  await expect(attach(spec)).rejects.toThrow(message);
});

test.each([
  ["new", ["ic-route-adv", "ic-route-learn"]],
  ["small", []],
])("attaching the %s router enables the zone options %j", async (router, options) => {
  const [global] = (await attach({ router })).table("NB_Global");
  expect([...(global?.options.keys() ?? [])]).toEqual(options);
});

test("gateway chassis replace the port's HA chassis group", async () => {
  const nb = await attach({ router: "small", gateways: [{ chassis: "gw1", priority: 7 }] });
  expect([...nb.table("Gateway_Chassis")]).toMatchObject([{ name: "small-ts1-gw1", priority: 7 }]);
  expect([...nb.table("Logical_Router_Port")].filter((port) => port.ha_chassis_group !== null)).toEqual([]);
});

test.each([
  [null, "10.0.0.0/8", 1],
  [null, "", 0],
  [["10.1.0.0/16"], "10.0.0.0/8", 0],
])("the aggregates %j on the port and %j on the router cause %i warnings", (aggregate, value, count) => {
  const router = { name: "lr1", options: new Map([["ic-route-aggregate", value]]) };
  expect(findRouterAggregateWarnings("az1", router, { aggregate })).toHaveLength(count);
});

test("a new switch port requests the key that the controller will choose, unless another port has it", async () => {
  const key = String(getInitialPortKey("ts1", "to-new-ts1"));
  const getKey = (nb: Awaited<ReturnType<typeof attach>>) =>
    nb.table("Logical_Switch_Port").index(["name"]).get("to-new-ts1")?.options.get("requested-tnl-key");
  expect(getKey(await attach({ requestsKey: true }))).toBe(key);
  expect(getKey(await attach({ requestsKey: false }))).toBeUndefined();

  const nb = copyDatabase("nb", databases.nb);
  const transaction = nb.transaction();
  for (const { _uuid } of transaction.find("Logical_Switch_Port", "name", "remote"))
    transaction.setKey("Logical_Switch_Port", _uuid, "options", "requested-tnl-key", key);
  await transaction.commit();
  await applyEdit({ fill: (txn) => void ensureAttachment(txn, { ...SPEC, requestsKey: true }) }, nb);
  expect(getKey(nb)).toBeUndefined();
});
