import { expect, test } from "vitest";
import { copyDatabase } from "#core/sync/simulation/index";
import { ensureAttachment } from "#operations/attach/attach";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const OPTION = "dynamic-routing-no-learning";

test.each([
  ["is set for a router with dynamic routing", "true", {}, "true"],
  ["is not set for another router", "false", {}, undefined],
  ["keeps the value that the caller specifies", "true", { [OPTION]: "false" }, "false"],
])(`${OPTION} on a new port %s`, async (_, dynamicRouting, options, expected) => {
  const { nb } = new MemoryZone({
    nb: {
      Logical_Router: [{ name: "lr1", options: { "dynamic-routing": dynamicRouting } }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" } }],
    },
  }).databases;
  const spec = {
    router: "lr1",
    transitSwitch: "ts1",
    routerPort: "lr1-ts1",
    switchPort: "ts1-az1",
    networks: ["169.254.100.1/24"],
    mac: null,
    gateways: null,
    suggested: [],
    options: new Map(Object.entries<string>(options)),
    routes: false,
  };
  const copy = copyDatabase("nb", nb);
  await applyEdit({ fill: (txn) => void ensureAttachment(txn, spec) }, copy);
  const [port] = copy.table("Logical_Router_Port");
  expect(port?.options.get(OPTION)).toBe(expected);
});
