// Drains gw1 in an NB in which ports share their gateway rows.
import type { Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import type { Schemas } from "#core/model/index";
import { formatGatewayDrainOption, SCHEMAS } from "#core/model/index";
import {
  applyGatewayDrains,
  setConfiguredPriority,
  setGatewayDrained,
} from "#operations/gateway/gateway-drain";

type Fill = (txn: Transaction<Schemas["nb"]>) => void;

/** The rows of each port. A row `GATEWAY/LABEL` has the priority 10, or 5 if it is not for gw1. */
type Ports = Record<string, readonly string[]>;

/** Creates an NB in which the ports named `transit*` are on a transit switch. `group` is the HA chassis group of `transit`. */
async function createNb(ports: Ports, group: readonly string[] = []) {
  const nb = new MemoryDatabase(SCHEMAS.nb);
  const edit = async (fill: Fill) => {
    const txn = nb.transaction();
    fill(txn);
    await txn.commit();
  };
  const toColumns = (label: string) => ({
    chassis_name: label.slice(0, 3),
    priority: label.startsWith("gw1") ? 10 : 5,
    external_ids: { label },
  });
  await edit((txn) => {
    txn.insert("NB_Global", {});
    const labels = [...new Set(Object.values(ports).flat())];
    const uuids = new Map(
      labels.map((name) => [name, txn.insert("Gateway_Chassis", { name, ...toColumns(name) })]),
    );
    const ha_chassis = group.map((label) => txn.insert("HA_Chassis", toColumns(label)));
    const groupUuid = group.length > 0 ? txn.insert("HA_Chassis_Group", { ha_chassis }) : null;
    for (const [name, rows] of Object.entries(ports)) {
      const gateway_chassis = rows.flatMap((label) => uuids.get(label) ?? []);
      const ha_chassis_group = name === "transit" ? groupUuid : null;
      txn.insert("Logical_Router", {
        ports: [txn.insert("Logical_Router_Port", { name, gateway_chassis, ha_chassis_group })],
      });
      txn.insert("Logical_Switch", {
        other_config: name.startsWith("transit") ? { "interconn-ts": name } : {},
        ports: [txn.insert("Logical_Switch_Port", { name, options: { "router-port": name } })],
      });
    }
  });
  const listRows = () => [...nb.table("Gateway_Chassis"), ...nb.table("HA_Chassis")];
  const getUuid = (label: string) =>
    listRows().find((row) => row.external_ids.get("label") === label)?._uuid ?? expect.unreachable();
  const listLowered = () =>
    listRows()
      .flatMap((row) => (row.priority === 0 ? (row.external_ids.get("label") ?? []) : []))
      .sort();
  return { nb, edit, getUuid, listLowered };
}

const drain: Fill = (txn) => setGatewayDrained(txn, "gw1", true);
const undrain: Fill = (txn) => setGatewayDrained(txn, "gw1", false);
const [A, B] = [
  ["gw1/a", "gw2/a"],
  ["gw1/b", "gw2/b"],
];

test.each<[string, Ports, string[], string[]]>([
  ["a transit port and an uplink", { transit: A, uplink: B }, [], ["gw1/a"]],
  ["an uplink that shares a row with a transit port", { transit: ["gw2/a"], uplink: A }, [], ["gw1/a"]],
  ["a transit port that shares a row with an uplink", { uplink: A, transit: ["gw2/a"] }, [], ["gw1/a"]],
  ["a group that replaces the port's own gateways", { transit: A }, B, ["gw1/b"]],
  ["a group of a port that is not attached", { uplink: A }, B, []],
])(
  "with %s, a drain lowers only the rows that select a transit port's gateway",
  async (_, ports, group, lowered) => {
    const { edit, listLowered } = await createNb(ports, group);
    await edit(drain);
    expect(listLowered()).toEqual(lowered);
    await edit(undrain);
    expect(listLowered()).toEqual([]);
  },
);

test("a port that is detached during a drain stays off the gateway until the undrain", async () => {
  const { edit, listLowered } = await createNb({ transit: A });
  await edit(drain);
  await edit((txn) => {
    for (const { _uuid } of [...txn.rows("Logical_Switch")]) txn.delete("Logical_Switch", _uuid);
    applyGatewayDrains(txn);
  });
  expect(listLowered()).toEqual(["gw1/a"]);
  await edit(undrain);
  expect(listLowered()).toEqual([]);
});

test("a drain that is limited to one row changes only the port of that row", async () => {
  const { edit, getUuid, listLowered } = await createNb({ transit1: A, transit2: B });
  await edit((txn) => {
    for (const { _uuid } of txn.rows("NB_Global"))
      txn.setKey("NB_Global", _uuid, "options", formatGatewayDrainOption("gw1"), "true");
    applyGatewayDrains(txn, new Set([getUuid("gw2/b")]));
  });
  expect(listLowered()).toEqual(["gw1/b"]);
});

test("a new priority takes effect at once, unless its gateway is drained", async () => {
  const { nb, edit, getUuid } = await createNb({ transit: A });
  const readPriorities = () => A.map((label) => nb.table("Gateway_Chassis").get(getUuid(label))?.priority);
  await edit(drain);
  await edit((txn) => {
    setConfiguredPriority(txn, "Gateway_Chassis", getUuid("gw1/a"), 30);
    setConfiguredPriority(txn, "Gateway_Chassis", getUuid("gw2/a"), 20);
  });
  expect(readPriorities()).toEqual([0, 20]);
  await edit(undrain);
  expect(readPriorities()).toEqual([30, 20]);
});
