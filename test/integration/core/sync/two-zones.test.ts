import { describe, expect, it } from "vitest";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  settle,
  startTestSandbox,
  syncOnce,
} from "#test/harness/zones/zones";

describe("two availability zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("learn each other's routes over a transit switch in successive passes", async () => {
    const sandbox = await startTestSandbox();
    await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await syncOnce(sandbox, "az1");
    await syncOnce(sandbox, "az2");
    await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
    await syncOnce(sandbox, "az1");
    await syncOnce(sandbox, "az2");
    await syncOnce(sandbox, "az1");
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.1"]);
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
    const before = countTransactions(sandbox);
    expect(Object.keys(before)).toHaveLength(6);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
    expect(await syncOnce(sandbox, "az2")).toEqual([]);
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("follow changes while running", async () => {
    const sandbox = await startTestSandbox();
    const az1 = createTestController(sandbox, "az1");
    const az2 = createTestController(sandbox, "az2");
    az1.start();
    az2.start();
    await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await settle(sandbox, az1, az2);
    await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
    await settle(sandbox, az1, az2);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.1"]);

    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.77"], "az1");
    await settle(sandbox, az1, az2);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual([
      "10.0.1.1/24 169.254.100.1",
      "172.16.0.0/16 169.254.100.1",
    ]);

    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
    await settle(sandbox, az1, az2);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
    expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
  });
});
