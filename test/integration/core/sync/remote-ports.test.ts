/**
 * The controller creates remote ports in batches, because northd before 26.09 does a full recompute for each
 * transaction.
 */
import { describe, expect, it } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  createTestController,
  settle,
  startTestSandbox,
  writeDatabase,
} from "#test/harness/zones/zones";

const PORTS = 300;

describe("remote ports", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("of one pass are written to NB in one transaction", async () => {
    const sandbox = await startTestSandbox();
    const az1 = createTestController(sandbox, "az1");
    const az2 = createTestController(sandbox, "az2");
    az1.start();
    await addRouter(sandbox, "az1", 1);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await settle(sandbox, az1);
    await az1.close();
    const add = (from: number) =>
      writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
        const zone = [...replica.table("Availability_Zone")].find(({ name }) => name === "az1")?._uuid;
        if (zone === undefined) throw new Error("az1 is not registered");
        for (let i = from; i < from + PORTS; i++)
          transaction.insert("Port_Binding", {
            logical_port: `port${i}`,
            transit_switch: "ts1",
            availability_zone: zone,
            tunnel_key: i + 1,
            address: `aa:aa:00:00:${(i >> 8).toString(16).padStart(2, "0")}:${(i & 255).toString(16).padStart(2, "0")}`,
            gateway: "gw1",
          });
      });
    const log = followTransactionLog(sandbox.azs.get("az2")?.nb ?? "");
    /** Number of ports created by each NB transaction. */
    const made = () =>
      log()
        .map(({ Logical_Switch_Port: ports = {} }) =>
          Object.values(ports).filter((row) => row !== null && "name" in row),
        )
        .map((ports) => ports.length)
        .filter((count) => count > 0);

    // Check batching first for ports that exist at startup, and then for ports that are added later.
    await add(0);
    az2.start();
    await settle(sandbox, az2);
    expect(made()).toEqual([PORTS]);
    await add(PORTS);
    await settle(sandbox, az2);
    expect(made()).toEqual([PORTS, PORTS]);
    // The SB bindings of the remote ports are also updated in one transaction.
    const bound = az2.written.filter(({ database, parts }) => database === "sb" && parts.length > 1);
    expect(bound.map(({ parts }) => parts.length)).toEqual([PORTS, PORTS]);
  });
});
