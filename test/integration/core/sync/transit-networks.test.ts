import { describe, expect, it } from "vitest";
import { describeRows } from "#core/sync/plan/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTwoZones } from "#test/harness/zones/zones";

// The network is not link-local, because link-local prefixes are never advertised.
const ROUTER_PORT = ["lrp-add lr1 lr1-ts2 aa:aa:aa:aa:bb:01 192.168.2.1/24"];
const SWITCH_PORT = [
  "lsp-add ts2 ts2-az1",
  "set Logical_Switch_Port ts2-az1 type=router addresses=router options:router-port=lr1-ts2",
];

describe("the network of a new transit port", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it.each([
    ["both ports are added in one transaction", [[...ROUTER_PORT, ...SWITCH_PORT]]],
    ["the switch port is added first", [SWITCH_PORT, ROUTER_PORT]],
  ])("is never advertised if %s", async (_name, transactions) => {
    const { sandbox, az1, settled, nbctl } = await startTwoZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settled();
    const start = az1.written.length;
    for (const lines of transactions) {
      await nbctl("az1", ...joinCtlCommands(...lines));
      await settled();
    }

    const routes = describeRows(az1.written.slice(start)).filter(({ table }) => table === "Route");
    expect(routes.map(({ action, name }) => `${action} ${name}`)).toEqual([
      "insert 10.0.1.1/24 via 192.168.2.1",
    ]);
  });
});
