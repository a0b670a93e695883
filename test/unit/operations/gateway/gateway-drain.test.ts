import { MemoryDatabase } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";

/** Creates an NB with one transit port. Gateway `gwN` has the priority at index N. */
async function createNb(priorities: readonly number[]) {
  const nb = new MemoryDatabase(SCHEMAS.nb);
  const txn = nb.transaction();
  txn.insert("NB_Global", {});
  const gateway_chassis = priorities.map((priority, i) =>
    txn.insert("Gateway_Chassis", { name: `lrp-gw${i}`, chassis_name: `gw${i}`, priority }),
  );
  txn.insert("Logical_Router", {
    ports: [txn.insert("Logical_Router_Port", { name: "lrp", gateway_chassis })],
  });
  txn.insert("Logical_Switch", {
    other_config: { "interconn-ts": "ts1" },
    ports: [txn.insert("Logical_Switch_Port", { name: "lsp", options: { "router-port": "lrp" } })],
  });
  await txn.commit();
  return {
    readRows: () =>
      [...nb.table("Gateway_Chassis")].sort((left, right) => left.name.localeCompare(right.name)),
    setDrained: async (chassis: string, isDrained: boolean) => {
      const change = nb.transaction();
      setGatewayDrained(change, chassis, isDrained);
      await change.commit();
    },
  };
}

const PAIRS = [0, 1, 2].flatMap((a) =>
  [0, 1, 2].flatMap((b) => (a === b ? [] : [[`gw${a}`, `gw${b}`] as const])),
);

test.for([
  [30, 20, 10],
  [2, 1, 0],
  [0, 0, 0],
  [1, 1, 0],
  [32767, 32767, 0],
])(
  "priorities %j: drained gateways rank last, and undraining in any order restores the rows",
  async (priorities) => {
    for (const [first, second] of PAIRS)
      for (const undrainOrder of [
        [first, second],
        [second, first],
      ]) {
        const { readRows, setDrained } = await createNb(priorities);
        const summarize = () => readRows().map(({ priority, external_ids }) => [priority, [...external_ids]]);
        const original = summarize();
        const drained = new Set<string>();
        for (const chassis of [first, second, ...undrainOrder]) {
          if (!drained.delete(chassis)) drained.add(chassis);
          await setDrained(chassis, drained.has(chassis));
          const select = (isDrained: boolean) =>
            readRows().flatMap((row) => (drained.has(row.chassis_name) === isDrained ? row.priority : []));
          expect(Math.max(...select(true))).toBeLessThan(Math.min(...select(false)));
          const once = summarize();
          await setDrained(chassis, drained.has(chassis));
          expect(summarize()).toEqual(once);
        }
        expect(summarize()).toEqual(original);
      }
  },
);

test("draining the last gateway does not move the port to a gateway that was drained earlier", async () => {
  const { readRows, setDrained } = await createNb([30, 20]);
  for (const chassis of ["gw0", "gw1"]) await setDrained(chassis, true);
  expect(readRows().map(({ priority }) => priority)).toEqual([0, 1]);
});
